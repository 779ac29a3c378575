using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Queries;

/// <summary>Read-only access to one campaign in the replicated state.</summary>
public sealed class CampaignQueries
{
    private readonly CampaignRecord _campaign;

    internal CampaignQueries(CampaignRecord campaign) => _campaign = campaign;

    /// <summary>Reads an archived campaign.</summary>
    /// <exception cref="FormatException">Its state is malformed.</exception>
    public CampaignQueries(CampaignImage image) => _campaign = CampaignRecord.Load(image);

    internal CampaignRecord Record => _campaign;

    public CampaignHeader Header => _campaign.Header;

    /// <summary>The size of its outputs at each agent that produced some.</summary>
    public IReadOnlyList<(AgentId Agent, long Bytes)> StoredBytes => [.. _campaign.StoredBytes];

    public CampaignGraph Graph => _campaign.Graph;

    /// <summary>The digest of the submitted bytes.</summary>
    public Digest Body => _campaign.Body;

    public CampaignOwner Owner => _campaign.Owner;

    /// <summary>Its owner's certificates and signature, which <see cref="Owner"/> leaves out.</summary>
    public OwnerProof? Proof => _campaign.Submission.Owner.Proof;

    /// <summary>When its owner's signature was accepted: with the campaign, or with its trigger.</summary>
    public long SignedMicros => _campaign.Submission.Firing?.AddedMicros ?? AcceptedMicros;

    /// <summary>
    /// The number of activities that retrying the named ones would rerun. An empty list selects all that did not
    /// succeed.
    /// </summary>
    public int CountRetried(IReadOnlyList<int> named, IReadOnlyList<LostOutput>? lost = null) =>
        RetrySelector.Of(_campaign, named, RetrySelector.LostIn(_campaign, lost ?? [], ProtocolVersion.Latest)).Count;

    /// <summary>The unsuccessful activities that such a retry leaves alone, because they start at most once.</summary>
    public IReadOnlyList<int> SparedByRetry(IReadOnlyList<int> named) => [.. RetrySelector.Spared(_campaign, named)];

    /// <summary>Whether the log has granted this attempt the only start of its activity.</summary>
    public bool MayStart(int index, Attempt attempt) => _campaign.Starts.IsGranted(index, attempt);

    /// <summary>Whether a retry would run a completed activity again if its outputs were lost.</summary>
    public bool CanRemake(int index, int protocol) => RetrySelector.CanRemake(_campaign, index, protocol);

    public ActivityState State => _campaign.State;

    /// <summary>When it was accepted, in broker time (microseconds since 1970).</summary>
    public long AcceptedMicros => _campaign.AcceptedMicros;

    /// <summary>When it ended, in broker time; 0 while it is running.</summary>
    public long EndedMicros => _campaign.EndedMicros;

    /// <summary>The number of its last change.</summary>
    public long LastChange => _campaign.LastChange;

    /// <summary>The index of the activity that failed first, or -1.</summary>
    public int RootCause => _campaign.RootCause;

    /// <summary>The failure message of <see cref="RootCause"/>, or without one that of its program.</summary>
    public string RootCauseMessage => _campaign.RootCauseMessage;

    /// <summary>The activities whose failure its program has handled, or that it has canceled.</summary>
    public IEnumerable<int> Excused => _campaign.Program?.Excused.Where(IsExcused) ?? [];

    /// <summary>Whether an activity is one of <see cref="Excused"/>.</summary>
    public bool IsExcused(int index) => _campaign.Program?.Excused.Contains(index) == true
        && _campaign.Activities[index].State is ActivityState.Failed or ActivityState.Canceled;

    /// <summary>Whether an activity's end stands if an edited program continues the campaign.</summary>
    public bool Stands(int index) => StandingSteps.Include(_campaign, index);

    /// <summary>Whether an at-most-once activity has used its start.</summary>
    public bool HasStarted(int index) => _campaign.Starts.IsUsed(index);

    /// <summary>Whether a safe stop of its program has begun.</summary>
    public bool IsStopping => _campaign.Program?.Stop is not null;

    /// <summary>The first completed activity that has cleaned up without a declared set-up; null for none.</summary>
    public string? LooseCleanUp => Graph.Activities.Where((step, index) => !step.RunsEachTime
            && StandingSteps.IsCleanUp(_campaign, index)
            && _campaign.Activities[index].State == ActivityState.Completed)
        .FirstOrDefault()?.Name;

    public int Count(ActivityState state) => _campaign.Count(state);

    /// <summary>The checkpoints that later attempts would start from.</summary>
    public IEnumerable<OutputManifest> Checkpoints => _campaign.Checkpoints.Current;

    /// <summary>The checkpoints that are no longer needed.</summary>
    public IEnumerable<OutputManifest> SupersededCheckpoints => _campaign.Checkpoints.Superseded;

    /// <summary>Whether the owner can approve or reject an activity now.</summary>
    public bool AwaitsApproval(int index) => ApprovalTransitions.IsWaiting(_campaign, index);

    /// <summary>Whether the owner has approved an activity.</summary>
    public bool IsApproved(int index) => Graph.Activities[index].NeedsApproval && _campaign.Gates.ContainsKey(index);

    /// <summary>
    /// The logged value of an attempt that is the result, or that a program may have seen; else null.
    /// </summary>
    public byte[]? ValueOf(int index, Attempt attempt) =>
        _campaign.Activities[index].Attempt == attempt ? _campaign.Activities[index].Outputs?.Content
        : _campaign.Program?.FirstValues.GetValueOrDefault(index) is var (first, value) && first == attempt
            ? value : null;

    /// <summary>The size of an activity's inputs; 0 until it is known.</summary>
    public long InputBytes(int index) => _campaign.Sizes.InputBytesOf(index);

    /// <summary>The size of an activity's outputs; 0 unless it is completed.</summary>
    public long OutputBytes(int index) => _campaign.Activities[index].Outputs?.TotalBytes ?? 0;

    /// <summary>The run whose result an activity adopted; null if it has its own.</summary>
    public ActivityId? OriginOf(int index) => _campaign.Reuse.OriginOf(index)?.Activity;

    /// <summary>The outputs of a producer as an activity read them, even if the producer ran again since.</summary>
    public OutputManifest? InputFrom(int index, int producer) => MissingInputs.IsMissing(_campaign, index, producer)
        ? null : _campaign.Reuse.ReplacedInput(index, producer) ?? _campaign.Activities[producer].Outputs;

    /// <summary>The digests of an activity's outside inputs, in the form of <c>Provenance.Inputs</c>.</summary>
    public IReadOnlyList<Digest> OutsideDigests(int index) => _campaign.Reuse.ProvenanceOf(index).Inputs;

    /// <summary>The run order of an activity's current, last or next attempt.</summary>
    public RunOrder OrderOf(int index) => _campaign.OrderOf(index, _campaign.Activities[index].Attempt);

    public ActivitySnapshot Activity(int index)
    {
        ActivityRecord record = _campaign.Activities[index];
        return new ActivitySnapshot(
            record.State,
            record.Attempt,
            record.Holder == default ? null : record.Holder.Agent,
            record.Outputs,
            record.ReadyMicros,
            record.BeganMicros)
        {
            Id = new ActivityId(Graph.Id, index),
            Note = _campaign.NoteOf(index).Text,
            Facts = _campaign.NoteOf(index).Facts,
            IsReused = _campaign.IsReused(index),
            RerunReason = _campaign.RerunReason(index),
            Checkpoint = _campaign.Checkpoints.Of(index),
            IsBroughtHome = _campaign.IsBroughtHome(index),
        };
    }
}
