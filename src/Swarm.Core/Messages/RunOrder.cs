using Swarm.Core.Authorisation;
using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>Everything needed to run an attempt.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Attempt">The attempt.</param>
/// <param name="Graph">Its campaign's DAG.</param>
/// <param name="Inputs">The outputs of its parents, by their index.</param>
public sealed record RunOrder(
    ActivityId Activity, Attempt Attempt, CampaignGraph Graph, IReadOnlyDictionary<int, ProducedOutput> Inputs)
{
    /// <summary>The activity as this attempt runs it.</summary>
    public ActivitySpec Spec => Adjusted ?? Graph.Activities[Activity.Index];

    /// <summary>The activity with raised limits, or without resources for a reuse check; null if as declared.</summary>
    public ActivitySpec? Adjusted { get; init; }

    /// <summary>
    /// Whether an earlier process of this agent held this very attempt. Its run is followed and never started; without
    /// one, the attempt is released with <see cref="ErrorCode.AgentLost"/>.
    /// </summary>
    public bool IsAdopted { get; init; }

    /// <summary>The worker that starts its programs; null if the agent does.</summary>
    public string? Worker { get; init; }

    /// <summary>The shape that made that worker eligible.</summary>
    public WorkerShape? WorkerShape { get; init; }

    /// <summary>The earlier result to check and adopt. An attempt that has one never starts a program.</summary>
    public ReuseCandidate? Reuse { get; init; }

    /// <summary>The campaign's owner, who decides which of the agent's credentials the attempt may use.</summary>
    public CampaignOwner Owner { get; init; } = CampaignOwner.Anonymous;

    /// <summary>Whether to check that the inputs exist first, because fetching a lost one has to time out.</summary>
    public bool HasInputAtRisk() => Reuse is null && Inputs.Values.Any(input => input.IsAtRisk);

    /// <summary>Whether the swarm and the campaign's budget allow for one of the <see cref="LoggedValues"/>.</summary>
    public bool MayLogValue { get; init; }

    /// <summary>The checkpoint to continue from, or null.</summary>
    public SavedCheckpoint? Checkpoint { get; init; }

    /// <summary>The attempt whose elements it may continue with, if this agent has its workspace; or null.</summary>
    public ResumedAttempt? Resumed { get; init; }

    /// <summary>The campaign's limit on failures if no retry is left, so that a failed element stays failed.</summary>
    public int? MaxFailedElements { get; init; }

    /// <summary>The lost outputs that this attempt makes again, if another activity has read them.</summary>
    public OutputManifest? EarlierOutputs { get; init; }

    /// <summary>What the activity's last successful attempt recorded.</summary>
    public Provenance EarlierProvenance { get; init; } = Provenance.None;

    /// <summary>Sizes the attempt after staging; null if the log has sized it, or if its limits are fixed.</summary>
    internal RequestSizer? Sizer { get; init; }

    /// <summary>The size of its inputs as far as the log knows it; otherwise 0.</summary>
    internal long KnownInputBytes { get; init; }

    /// <summary>The activity as it starts after staging. Inputs of unknown size leave it as it is declared.</summary>
    /// <param name="measuredBytes">The size of the inputs if some are from outside the campaign; otherwise 0.</param>
    public ActivitySpec SizedFor(long measuredBytes) =>
        Sizer is null || (measuredBytes <= 0 && RequestSizer.NeedsMeasuring(Spec)) ? Spec
            : Sizer.Apply(Spec, measuredBytes > 0 ? measuredBytes : KnownInputBytes);

    /// <summary>The order of a hosted attempt, with what the delegating site sent of earlier ones.</summary>
    internal RunOrder Continue(DelegatedAttempt hosted)
    {
        OutputManifest earlier = Graph.Activities[0].Provided?.Manifest ?? OutputManifest.Empty;
        Provenance seen = new(hosted.EarlierOutside, hosted.EarlierHost);
        return this with
        {
            Adjusted = hosted.IsRepeatable ? Spec with { IsRepeatable = true } : Adjusted,
            Checkpoint = Checkpoint ?? (hosted.CheckpointInputs is { } inputs ? new(earlier, inputs) : null),
            Reuse = hosted.IsCheck ? new(Activity with { Index = 0 }, Attempt.First, earlier, seen) : null,
        };
    }
}
