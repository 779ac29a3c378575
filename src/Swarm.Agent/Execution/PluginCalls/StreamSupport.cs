using Swarm.Plugins;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>Refuses stream files and failure patterns that a plugin would ignore.</summary>
internal static class StreamSupport
{
    /// <summary>One objection for each setting of an activity that its plugin does not support.</summary>
    internal static IEnumerable<string> Check(IActivityPlugin plugin, ActivitySpec spec)
    {
        (bool IsUsed, StreamFeatures Feature, string Call, string Remedy)[] settings =
        [
            (spec.StandardInput is not null, StreamFeatures.Input, ".Stdin(...)", "pass the file's name instead"),
            (spec.StandardOutput is not null || spec.StandardError is not null, StreamFeatures.OutputFiles,
                ".Stdout(...) or .Stderr(...)", "redirect in the command, to one file for each element of an array"),
            (spec.FailurePatterns.Count > 0, StreamFeatures.FailurePatterns, ".FailsOn(...)",
                "check the output in the command, and exit with an error"),
        ];
        return settings.Where(one => one.IsUsed && !plugin.StreamsOf(spec).HasFlag(one.Feature)).Select(one =>
            $"plugin '{Printable.Of(plugin.Name)}' does not support {one.Call} for this activity: {one.Remedy}");
    }
}
