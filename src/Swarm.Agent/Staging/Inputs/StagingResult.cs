using System.Text;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>The result of staging an attempt's inputs.</summary>
/// <param name="Inputs">Their locations, in declaration order.</param>
/// <param name="StagedBytes">The bytes transferred.</param>
/// <param name="Ended">Why the attempt cannot run here; null if it can.</param>
internal sealed record StagingResult(IReadOnlyList<StagedInput> Inputs, long StagedBytes, ActivityOutcome? Ended)
{
    /// <summary>The result for an attempt without inputs.</summary>
    internal static StagingResult Empty { get; } = new([], 0, null);

    /// <inheritdoc cref="StagingEndedException.FinalCode"/>
    internal ErrorCode? FinalCode { get; init; }

    /// <summary>Changes when any input differs from an earlier attempt's.</summary>
    internal string Key { get; init; } = "";

    /// <summary>The files of each declared input.</summary>
    internal IReadOnlyList<IReadOnlyList<PlannedFile>> Plans { get; init; } = [];

    /// <summary>
    /// Computes <see cref="Key"/>. Files read in place are identified by size and time, to avoid hashing them.
    /// </summary>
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
