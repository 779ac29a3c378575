namespace Swarm.Agent.Fabric;

/// <summary>What the log says about content.</summary>
/// <param name="Manifests">
/// Outputs of unfinished campaigns that this agent made, or whose maker is gone: nobody else may have them.
/// </param>
/// <param name="Uploads">
/// Files that unfinished campaigns carry and that are too large for the broker: two agents have them.
/// </param>
internal sealed record ContentNeeds(IReadOnlyList<OutputManifest> Manifests, IReadOnlySet<Digest> Uploads)
{
    /// <summary>Superseded checkpoints, and intermediate outputs whose readers have all completed.</summary>
    internal IReadOnlyList<OutputManifest> Spent { get; init; } = [];

    /// <summary>All other outputs, those of ended campaigns too: people may still ask for them.</summary>
    internal IReadOnlyList<OutputManifest> Shown { get; init; } = [];

    /// <summary>
    /// All checkpoints that the log names, current and superseded. The log decides how long they stay.
    /// </summary>
    internal IReadOnlyList<OutputManifest> Checkpoints { get; init; } = [];

    /// <summary>Whether there are others of that kind that are still needed.</summary>
    internal bool HasIntermediates { get; init; }

    /// <summary>The longest file that is durable in the broker, in bytes; longer ones lie at two agents.</summary>
    internal const long MaxInBrokerBytes = 64L << 20;

    /// <summary>Nothing is needed.</summary>
    internal static ContentNeeds None { get; } = new([], new HashSet<Digest>());
}
