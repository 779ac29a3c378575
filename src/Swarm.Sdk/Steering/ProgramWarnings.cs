using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Steering;

/// <summary>Finds what a program has on this machine, but would not have in the swarm.</summary>
internal static class ProgramWarnings
{
    /// <summary>A warning if some agents would run the program's steps only while it is attached.</summary>
    /// <param name="agents">The swarm's agents.</param>
    /// <param name="first">The steps before the first await.</param>
    /// <exception cref="SwarmException">One of those steps needs such an agent.</exception>
    internal static IEnumerable<string> Of(IReadOnlyList<AgentEntry> agents, CampaignGraph first)
    {
        AgentEntry[] strict = [.. agents.Where(one => one.Plugins is [_, ..] all && !all.Contains(Expansion.Plugin))];
        string problem = "the steps of a detached program do not run on "
            + Printable.Of(string.Join(", ", strict.Select(one => $"'{one.Agent}'").Distinct()), 300)
            + "; there, unset execution.refuseGenerated, or in release 0.5.0 add 'expand' to 'plugins'";
        if (first.Activities.FirstOrDefault(step => Selects(step, strict) && !Selects(step, agents.Except(strict)))
            is { } refused)
        {
            throw new SwarmException(
                ErrorCode.NobodyCanRun, $"No agent can run '{Printable.Of(refused.Name, 60)}': {problem}.");
        }

        return strict.Length == 0 ? [] : [problem];

        static bool Selects(ActivitySpec step, IEnumerable<AgentEntry> some) => step.Placement.Site is null
            && some.Any(one => one.Tags.Contains(step.Placement.Tag)
                || one.Aliases.Append(one.Agent).Contains(step.Placement.Agent));
    }

    /// <param name="reach">The code of its entry point.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <exception cref="CampaignInvalidException">It reads a variable of the user's shell.</exception>
    internal static IEnumerable<string> Of(CodeReach reach, IEnumerable<string> arguments)
    {
        if (ShellVariables.ReadBy(reach).FirstOrDefault() is { } name)
        {
            throw new CampaignInvalidException(
            [
                new(
                    null,
                    $"the program reads the variable {Printable.Of(name)}, but in the swarm it does not get the "
                    + "variables of your shell",
                    "use a parameter, or a secret of the steps; or, if you mean the agent's value, unset it"),
            ]);
        }

        // The compiler passes the path of the campaign file to the SDK.
        FileUse use = new(reach);
        return use.ReadsByName && arguments.Concat(use.Literals.Where(text => Path.GetExtension(text) != ".cs"))
            .FirstOrDefault(text => text is ['/', ..] && OutsidePaths.MayBeData(text) && File.Exists(text)) is { } path
            ? [$"the program may open '{Printable.Of(path, 300)}', which in the swarm means that path on its host; to "
                + "read your file, use a relative path, or the Path of a UserFile"]
            : [];
    }
}
