using System.Text;
using Swarm.Plugins;

namespace Swarm.Agent.Fabric;

/// <summary>How bringing an attempt's inputs together ended.</summary>
/// <param name="Inputs">Where they lie, in the order in which they are declared.</param>
/// <param name="StagedBytes">How much travelled here for it.</param>
/// <param name="Ended">Why the attempt cannot run here; null when it can.</param>
internal sealed record Staging(IReadOnlyList<StagedInput> Inputs, long StagedBytes, ActivityOutcome? Ended)
{
    /// <summary>There was nothing to bring.</summary>
    internal static Staging Nothing { get; } = new([], 0, null);

    /// <summary>Differs when an input is another than it was for an earlier attempt.</summary>
    internal string Key { get; init; } = "";

    /// <summary>The files of each declared input.</summary>
    internal IReadOnlyList<IReadOnlyList<PlannedFile>> Plans { get; init; } = [];

    /// <summary>The key of some files. To hash those that are read in place would cost a read of each.</summary>
    internal static string KeyOf(IEnumerable<PlannedFile> files)
    {
        using DigestBuilder key = new();
        foreach (PlannedFile file in files.OrderBy(file => file.Target, StringComparer.Ordinal))
        {
            string content = file.Digest?.ToString() ?? $"{file.SizeBytes} {file.WrittenNanos}";
            key.Append(Encoding.UTF8.GetBytes($"{file.Target}\n{content}\n"));
        }

        return key.Finish().ToString();
    }
}
