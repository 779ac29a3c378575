using System.Text.RegularExpressions;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Recognizes a command that makes its inputs writable, which asks for private copies as <c>.Writable()</c> does. It
/// keeps released campaigns working; the safety of results does not depend on it.
/// </summary>
internal static partial class UnlockingCommand
{
    internal static bool Is(ActivitySpec spec) =>
        spec.Arguments.Where(argument => argument.Contains("chmod", StringComparison.Ordinal))
            .SelectMany(argument => argument.Split('\n')).Any(line => Unlock().IsMatch(line));

    // Unlocking a copy, or unlocking in order to delete, is harmless.
    [GeneratedRegex(@"\bchmod(?<!\bcp .{0,1000}) +(?:-[-\w]+ +)*(?:[go]*[ua][go]*)?[+=][rxX]*w(?![^;&]*[;&]+ *rm )")]
    private static partial Regex Unlock();
}
