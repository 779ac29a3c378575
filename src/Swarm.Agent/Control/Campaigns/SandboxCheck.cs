using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Core.Authorisation;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Refuses at submission what the sandbox of a campaign's owner or of a step would refuse.</summary>
/// <remarks>An attempt checks again, because only its own agent knows whether it requires a sandbox of all.</remarks>
internal static class SandboxCheck
{
    /// <summary>A warning if the sandbox or container of a job leaves nodes idle.</summary>
    /// <exception cref="CampaignInvalidException">An attempt would refuse a setting.</exception>
    internal static IReadOnlyList<string> Run(CampaignGraph graph, CampaignOwner owner)
    {
        bool isColleague = owner.IsInGroup(CampaignOwner.Sandboxed);
        ProblemList problems = new();
        string? idle = null;
        foreach (ActivitySpec spec in graph.Latest.SelectMany(activity => activity.WithBodies()))
        {
            bool hasContainer = EnvironmentOptions.HasContainer(spec);
            bool isSandboxed = !hasContainer && (isColleague || spec.Options.ContainsKey(CommonOptions.Sandbox));
            if (isColleague && EscapeOf(spec) is { } escape)
            {
                problems.Add(spec.Name, $"{owner} is a colleague, whose programs run in a sandbox, and {escape}", "");
            }

            if (isSandboxed && spec.Plugin == "dask" && spec.Options.ContainsKey("scheduler"))
            {
                problems.Add(
                    spec.Name,
                    "its sandbox has no network to reach its scheduler",
                    "remove the option scheduler to start a cluster inside, or run it in a container");
            }

            if ((isSandboxed || hasContainer) && BatchSystems.Include(spec.Plugin) && !MpiRanks.HasLauncher(spec)
                && MpiRanks.CountOf(spec, "nodes") > 1)
            {
                idle ??= $"'{Printable.Of(spec.Name, 60)}' has several nodes, but its sandbox or container is only on "
                    + "the first, also with mpirun; request one node, or set the option launcher";
            }
        }

        if (!problems.IsEmpty)
        {
            throw new CampaignInvalidException(problems.Kept, problems.Unlisted);
        }

        return idle is null ? [] : [idle];
    }

    private static string? EscapeOf(ActivitySpec spec)
    {
        if (EnvironmentOptions.HasConda(spec))
        {
            return EnvironmentTools.CondaEscapes;
        }

        // The options in a body are complete only when its item is known.
        return BatchSystems.Include(spec.Plugin) && !spec.Options.Values.Any(Placeholders.Any.IsMatch)
            ? BatchJobRequest.GetEscape(spec) : null;
    }
}
