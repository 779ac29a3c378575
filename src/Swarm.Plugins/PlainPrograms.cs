using Swarm.Model;
using Swarm.Plugins.Map;

namespace Swarm.Plugins;

/// <summary>Tells which activities are one plain program, which a user can recreate for debugging.</summary>
internal static class PlainPrograms
{
    /// <summary>Whether a plugin's activities can be one.</summary>
    private static bool MayRunBy(string plugin) =>
        plugin is "shell" or "python" or "function" or "slurm" or "htcondor" or "lsf" or "pbs" or "flux";

    /// <summary>Why an activity is none; null if it is one.</summary>
    internal static string? GetRefusalReason(ActivitySpec spec) =>
        spec.Plugin == Expansion.Plugin ? "it belongs to a block and runs no program; name an activity of its body"
        : ElementTable.IsIn(spec) || spec.Options.ContainsKey("elements") ? "it runs a program for each element"
        : !MayRunBy(spec.Plugin) || spec.Arguments.Count == 0
            ? $"its plugin '{Printable.Of(spec.Plugin)}' does not start one plain program"
        : ProgramActivity.Is(spec) ? "it is the campaign's program, which you can run without --detach"
        : spec.Plugin == "function" && !FunctionCalls.IsCall(spec)
            ? "it calls a method of a published program, which a test can call"
        : null;
}
