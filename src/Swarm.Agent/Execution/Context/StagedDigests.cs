using System.Text.Json;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Context;

/// <summary>The digests of what an attempt was given, for its result and its checkpoints.</summary>
/// <param name="Provenance">The outside inputs and the host; null if the result depends on neither.</param>
/// <param name="AllInputs">One digest of all inputs; null if the activity has no checkpoint policy.</param>
internal sealed record StagedDigests(Provenance? Provenance, Digest? AllInputs)
{
    private const string FileName = "digests.json";

    /// <summary>Nothing is recorded.</summary>
    internal static StagedDigests None { get; } = new(null, null);

    /// <summary>Computes them from the files of each input, and the identity of the environment.</summary>
    internal static async ValueTask<StagedDigests> OfAsync(
        ActivitySpec spec,
        IReadOnlyList<IReadOnlyList<PlannedFile>> plans,
        InputDigests digests,
        Digest? environment,
        CancellationToken cancellationToken)
    {
        bool hasProvenance = spec.IsRepeatable || environment is not null || spec.Inputs.Any(Provenance.IsOutside);
        if (!hasProvenance && spec.Checkpoint is null)
        {
            return None;
        }

        IEnumerable<IReadOnlyList<PlannedFile>> outside = plans.Where((_, i) => Provenance.IsOutside(spec.Inputs[i]));
        return new StagedDigests(
            hasProvenance
                ? new Provenance(
                    await digests.OfOutsideAsync(spec, outside, cancellationToken),
                    spec.IsRepeatable ? InputDigests.HostOf(spec, environment) : environment)
                : null,
            spec.Checkpoint is null ? null : InputDigests.Combine(
                await digests.OfEachAsync(spec, InputDigests.Compared(spec, plans), cancellationToken)));
    }

    /// <summary>Reads what an earlier process wrote into the folder of an attempt.</summary>
    internal static StagedDigests Read(string runFolder)
    {
        try
        {
            Digest?[] all =
            [
                .. (JsonSerializer.Deserialize(
                        File.ReadAllBytes(Path.Combine(runFolder, FileName)), RunFolderJson.Default.StringArray) ?? [])
                    .Select(text => Digest.TryParse(text ?? "", out Digest digest) ? digest : (Digest?)null),
            ];
            return all is [var inputs, var host, .. var outside]
                ? new StagedDigests(new Provenance([.. outside.OfType<Digest>()], host), inputs) : None;
        }
        catch (Exception unusable) when (unusable is IOException or JsonException)
        {
            return None;
        }
    }

    /// <summary>The same without the host, so that no reuse check takes the result for a repeatable one.</summary>
    internal StagedDigests WithoutHost() =>
        Provenance is null ? this : this with { Provenance = Provenance with { Host = null } };

    /// <summary>
    /// Writes them into the folder of an attempt, for a process that attaches to its job after a restart.
    /// </summary>
    internal void Write(string runFolder)
    {
        Digest?[] all = [AllInputs, Provenance?.Host, .. Provenance?.Inputs ?? []];
        File.WriteAllBytes(
            Path.Combine(runFolder, FileName),
            JsonSerializer.SerializeToUtf8Bytes(
                [.. all.Select(digest => digest?.ToString()!)], RunFolderJson.Default.StringArray));
    }
}
