using Swarm.Agent.Staging.Outputs;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Stages;

/// <summary>The outputs of a successful run, in the content store and not yet visible anywhere else.</summary>
/// <param name="ReuseKey">Their key in the result cache; null if they are not reusable.</param>
/// <param name="Provenance">What they depend on outside the campaign, or null.</param>
/// <param name="Warnings">The warnings of the result; an empty one is ignored.</param>
/// <param name="Started">The timestamp at which their collection began.</param>
internal sealed record CollectedOutputs(
    IReadOnlyList<OutputFile> Files,
    RecordedOutputs Recorded,
    Digest? ReuseKey,
    Provenance? Provenance,
    IReadOnlyList<string> Warnings,
    long Started)
{
    /// <summary>The warning about the files that are not outputs, which may be empty, and whether they stay.</summary>
    internal (string Warning, bool AreKept) Leftovers { get; init; } = ("", false);

    /// <inheritdoc cref="StatusFacts.HasPrinted"/>
    internal bool HasPrinted { get; init; }
}
