using System.Buffers.Binary;
using System.Text;

namespace Swarm.Model;

/// <summary>
/// A hash of what a program has told a step, apart from code: its command line or values, its variables, and the data
/// that it reads. The campaign's own files count as code (docs/design/programs.md).
/// </summary>
/// <remarks>Replay depends on it: a change to what it covers is a new replicated rule.</remarks>
internal static class StepDecision
{
    /// <summary>In place of a hash, which is odd: the step runs again.</summary>
    internal const long None = 0;

    /// <summary>The same for a set-up or a clean-up that has completed.</summary>
    internal const long Repeated = 2;

    /// <summary>The same for an at-most-once step that has started, but has no result.</summary>
    internal const long Spent = 4;

    internal static long Of(ActivitySpec step)
    {
        IEnumerable<string> named = step.Options.Where(option => option.Key is "each" or "count" or "elements")
            .Concat(step.Environment.Where(one => !one.Key.StartsWith("SWARM_", StringComparison.Ordinal)))
            .Select(one => $"{one.Key}={one.Value}").Order(StringComparer.Ordinal);
        string[] words =
        [
            step.Plugin,
            .. CallKey.Of(step) is { } call ? [call.WithoutOutside().Values] : step.Arguments,
            .. named,
            .. step.Inputs.Where(input => input.Ref is not DataRef.Relative).Select(input => $"{input.Ref}"),
        ];
        Digest digest = Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', words)));
        return BinaryPrimitives.ReadInt64LittleEndian(digest.ToArray()) | 1;
    }
}
