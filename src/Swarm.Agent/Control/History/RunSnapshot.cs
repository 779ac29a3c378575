using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.History;

/// <summary>
/// What the log shows of an activity's latest attempt, copied so that it can be read off the event loop.
/// </summary>
/// <param name="Graph">Its campaign.</param>
/// <param name="Index">The activity.</param>
/// <param name="Owner">The name of the campaign's owner.</param>
/// <param name="Activity">Its state and outputs.</param>
internal sealed record RunSnapshot(CampaignGraph Graph, int Index, string Owner, ActivitySnapshot Activity)
{
    internal ActivityId Id => new(Graph.Id, Index);

    internal ActivitySpec Spec => Graph.Activities[Index];

    /// <summary>Its latest change, or null.</summary>
    internal CampaignChange? LastChange { get; init; }

    /// <summary>When its latest attempt was reported as running, or null.</summary>
    internal long? RunningMicros { get; init; }

    /// <summary>The run whose result it adopted; null if it has its own.</summary>
    internal ActivityId? Origin { get; init; }

    /// <summary>By parent, the outputs that it read and whether they are still that parent's outputs.</summary>
    internal IReadOnlyDictionary<int, (OutputManifest? Outputs, bool IsCurrent)>? Inputs { get; init; }

    /// <summary>The digests that its agent recorded for its outside inputs.</summary>
    internal IReadOnlyList<Digest> OutsideDigests { get; init; } = [];
}
