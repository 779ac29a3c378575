using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Handles the variables of the shell from which a campaign is submitted.</summary>
internal sealed class CallerShell(AgentOptions options, CampaignPaths paths)
{
    /// <summary>Keeps the caller's <c>PATH</c> if this is the local agent.</summary>
    /// <param name="graph">A new campaign, before it enters the log.</param>
    /// <param name="variables">The caller's variables, each as <c>NAME=VALUE</c>.</param>
    /// <returns>The warning about exported thread variables that the activities will not get.</returns>
    internal IEnumerable<string> Accept(CampaignGraph graph, IReadOnlyList<string> variables)
    {
        string? ValueOf(string name) =>
            variables.FirstOrDefault(one => one.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

        // A program that the swarm runs has no shell, and an append of files names none.
        if (ValueOf("PATH") is var path && (path is not null || !graph.Settings.IsOpen))
        {
            paths.Set(graph.Id, path);
        }

        IEnumerable<ActivitySpec> activities = graph.Latest.SelectMany(activity => activity.WithBodies());
        string[] dropped =
        [
            .. ThreadVariables.All.Where(name => ValueOf(name) is { Length: > 0 } value
                && RunEnvironment.Read(options.Execution, []).GetValueOrDefault(name) != value
                && !activities.Any(activity => activity.Environment.ContainsKey(name))),
        ];
        return dropped.Length == 0 ? [] :
        [
            PegasusTerms.For(
                graph,
                $"activities do not inherit {string.Join(", ", dropped)} from this shell; set their threads with "
                + $".Needs(cores: N) or .Env(\"{dropped[0]}\", ...)"),
        ];
    }
}
