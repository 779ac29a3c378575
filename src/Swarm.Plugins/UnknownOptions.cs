using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>Describes the options that a built-in plugin does not have.</summary>
internal static class UnknownOptions
{
    private const string Conda = "conda";

    // The SDK and the agent take these out before a plugin sees the activity.
    private static readonly string[] s_common = [CommonOptions.Container, CommonOptions.Sandbox, Conda, "module"];

    /// <summary>One problem for each option that is not known, with the nearest that is.</summary>
    internal static IEnumerable<string> In(ActivitySpec activity, params IReadOnlyList<string> known) =>
        activity.Options.Keys.Except(known).Select(option => Describe(option, [.. known.Union(s_common)]));

    private static string Describe(string option, string[] all)
    {
        if (s_common.Contains(option))
        {
            return option == Conda
                ? "its option conda names no environment file; write .Conda(\"env.yaml\") or .Conda(PACKAGE, ...)"
                : $"it has no option '{option}'; write .Modules(NAME, ...)";
        }

        string nearest = EditDistance.Nearest(option, all) is { } near ? $"the nearest is '{near}', and " : "";
        return $"it has no option '{Printable.Of(option)}'; {nearest}the options are {string.Join(", ", all)}";
    }
}
