namespace Swarm.Agent.Storage.Content;

/// <summary>The content that the log requires this agent to retain.</summary>
/// <param name="Manifests">
/// Outputs of unfinished campaigns that this agent produced or whose producer is gone. This may be the only copy.
/// </param>
/// <param name="Uploads">
/// Files bundled with unfinished campaigns that are too large for the broker and are held by two agents.
/// </param>
internal sealed record ContentNeeds(IReadOnlyList<OutputManifest> Manifests, IReadOnlySet<Digest> Uploads)
{
    /// <summary>Superseded checkpoints, and intermediate outputs whose readers have all completed.</summary>
    internal IReadOnlyList<OutputManifest> Spent { get; init; } = [];

    /// <summary>All other outputs, including those of finished campaigns, which users may still fetch.</summary>
    internal IReadOnlyList<OutputManifest> FinalOutputs { get; init; } = [];

    /// <summary>
    /// All checkpoints that the log names, current and superseded. The log decides how long they stay.
    /// </summary>
    internal IReadOnlyList<OutputManifest> Checkpoints { get; init; } = [];

    /// <summary>Whether some intermediate outputs are still needed.</summary>
    internal bool HasIntermediates { get; init; }

    /// <summary>The size limit for files stored at the broker. Larger ones are replicated on two agents.</summary>
    internal const long MaxInBrokerBytes = 64L << 20;

    /// <summary>Nothing is needed.</summary>
    internal static ContentNeeds None { get; } = new([], new HashSet<Digest>());
}
