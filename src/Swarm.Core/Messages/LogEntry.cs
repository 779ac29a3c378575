using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>The content of a log entry. Only log entries change the replicated state.</summary>
public closed partial record LogEntry
{
    /// <summary>
    /// Whether agents of a protocol version know this kind of entry. They skip one that they do not know, so until the
    /// version is active such an entry must have no effect, not even on the log's time.
    /// </summary>
    internal bool IsKnownIn(int protocol) =>
        (this is not ActivitiesCanceled || protocol >= ProtocolVersion.CampaignControls)
        && (this is not ApprovalDecided || protocol >= ProtocolVersion.DynamicCampaigns)
        && (this is not (SnapshotRequested or CampaignDeleted) || protocol >= ProtocolVersion.Snapshots)
        && (protocol >= ProtocolVersion.Federation || !ConcernsSites)
        && (this is not HostingReleased || protocol >= ProtocolVersion.HostedLifetime)
        && (this is not (PolicyChanged or QueueAdvised) || protocol >= ProtocolVersion.SchedulingObjectives)
        && (this is not CopiesChanged || protocol >= ProtocolVersion.Copies)
        && (this is not (CampaignPinned or RetentionChanged or RetentionDue) || protocol >= ProtocolVersion.Retention)
        && (this is not WorkersOffered || protocol >= ProtocolVersion.Workers)
        && (this is not CampaignAppended || protocol >= ProtocolVersion.OpenCampaigns)
        && (protocol >= ProtocolVersion.WorkerGroups || !NamesWorkerGroup)
        && (protocol >= ProtocolVersion.SandboxedGuests || !HasSandboxedGuest)
        && (!NeedsDataSetTriggers || protocol >= ProtocolVersion.DataSetTriggers)
        && (!IsAboutTrigger || protocol >= ProtocolVersion.Triggers);

    /// <summary>Whether applying it may bring an archived campaign back into memory.</summary>
    public bool MayNeedArchive => this is CampaignRetried or CampaignSubmitted { Graph.Settings.ResumeFrom: not null };

    /// <summary>Whether the host handles the entry. It changes neither the state nor the log's time.</summary>
    internal bool IsForHost => this is ReplicasRequested or ReplicaReported or SnapshotSigned;

    // An older agent cannot decode a campaign that names a site or has a remote owner.
    private bool ConcernsSites => this is SiteRequested or SiteEntry
        || (this is CampaignSubmitted submitted
            && (submitted.Owner.Site is not null || submitted.Graph.Activities.Any(SiteReferences.AreIn)));

    private bool NamesWorkerGroup => this is CampaignSubmitted submitted
        && submitted.Graph.Activities.SelectMany(one => one.WithBodies()).Any(one => one.Placement.Group is not null);

    private bool HasSandboxedGuest => this is CampaignSubmitted { Owner: { Site: not null, Groups.Count: > 0 } };

    private bool NeedsDataSetTriggers => this is TriggerUpdated
        or TriggerAdded { Trigger.Terms.Sets: not null } or CampaignSubmitted { Firing.HasVersions: true };

    private bool IsAboutTrigger => this is TriggerAdded or TriggerRequested or CampaignSubmitted { Firing: not null };

    /// <summary>
    /// The first entry, which founds the swarm. Its digest, together with its author, is the swarm's id.
    /// </summary>
    /// <param name="Nonce">Thirty-two random bytes that make the id unique.</param>
    /// <param name="Rules">The swarm-wide rules.</param>
    /// <param name="PublicKey">The founder's public key.</param>
    /// <param name="Endpoint">The founder's peer endpoint, as <c>host:port</c>.</param>
    /// <param name="Capabilities">The founder's capabilities.</param>
    public sealed record Founded(
        Digest Nonce, SwarmRules Rules, PublicKey PublicKey, string Endpoint, Capabilities Capabilities) : LogEntry
    {
        /// <summary>The CA-signed trust list; empty if user requests need no signature.</summary>
        public string Trust { get; init; } = "";

        /// <summary>
        /// The protocol version that the swarm starts with, and the highest that its founder supports.
        /// </summary>
        public int Protocol { get; init; } = ProtocolVersion.Latest;

        /// <summary>
        /// Replaces <see cref="Protocol"/> in the id of a simulated swarm. It has no wire format, so it is null in
        /// every real swarm.
        /// </summary>
        internal int? ProtocolInId { get; init; }
    }

    /// <summary>
    /// The rules of a higher protocol version apply to all later entries, if every agent supports it.
    /// </summary>
    /// <param name="Protocol">The version.</param>
    public sealed record ProtocolActivated(int Protocol) : LogEntry;

    /// <summary>Replaces the trust list by which later user requests are verified.</summary>
    /// <param name="List">The list, signed by a CA that was already trusted.</param>
    public sealed record TrustListUpdated(string List) : LogEntry
    {
        /// <summary>Why the list is invalid, as every reader of the log determines it; null if it is valid.</summary>
        public string? Problem { get; init; }
    }

    /// <summary>A signed user request, appended by an agent on the user's behalf.</summary>
    public closed record UserRequest : LogEntry
    {
        private protected UserRequest()
        {
        }

        /// <summary>The requesting user.</summary>
        public Requester Requester { get; init; } = Requester.Local;

        /// <summary>The text that the user signs.</summary>
        public abstract string SignedText { get; }
    }

    /// <summary>
    /// A process of the author requests to join the next view. The entry's sequence number is its incarnation.
    /// </summary>
    /// <param name="Nonce">
    /// Lets the process distinguish its entry from those of other processes with the same name.
    /// </param>
    /// <param name="PublicKey">Its public key.</param>
    /// <param name="Endpoint">Its peer endpoint, as <c>host:port</c>.</param>
    /// <param name="Capabilities">Its capabilities.</param>
    public sealed record Joining(Digest Nonce, PublicKey PublicKey, string Endpoint, Capabilities Capabilities)
        : LogEntry
    {
        /// <summary>
        /// The incarnation that this process had before it was removed from a view; 0 for a new process.
        /// </summary>
        public Incarnation Previous { get; init; }

        /// <summary>The highest protocol version that the process supports.</summary>
        public int Protocol { get; init; } = ProtocolVersion.Latest;
    }

    /// <summary>The author's process requests removal from the next view.</summary>
    public sealed record Leaving(Incarnation Incarnation) : LogEntry
    {
        /// <summary>Whether another process follows, and takes over its attempts.</summary>
        public bool IsRestart { get; init; }
    }

    /// <summary>Installs a view if its votes are valid.</summary>
    /// <param name="View">The view.</param>
    /// <param name="Evidence">The votes of a quorum of the previous view.</param>
    /// <param name="LossClaim">The sequence number of the loss claim that lowers the quorum, or 0.</param>
    public sealed record ViewInstalled(MemberView View, IReadOnlyList<ViewVote> Evidence, ulong LossClaim) : LogEntry;

    /// <summary>Installs rings for the current view if their votes are valid.</summary>
    /// <param name="Rings">The rings.</param>
    /// <param name="Evidence">The votes of a quorum of the ring committee.</param>
    public sealed record RingsInstalled(RingProposal Rings, IReadOnlyList<RingVote> Evidence)
        : LogEntry;

    /// <summary>Claims that some members have failed, and challenges them to reply in the log.</summary>
    /// <param name="Epoch">The epoch of their view.</param>
    /// <param name="Absent">The unreachable members.</param>
    public sealed record LossClaimed(long Epoch, IReadOnlyList<AgentId> Absent) : LogEntry;

    /// <summary>The author refutes a loss claim.</summary>
    /// <param name="Claim">The claim's sequence number.</param>
    public sealed record LossRefuted(ulong Claim) : LogEntry;

    /// <summary>Proves that a member equivocated, which bans it from committees.</summary>
    public sealed record MemberBanned(EquivocationProof Proof) : LogEntry;

    /// <summary>An operator evicts an agent from the swarm.</summary>
    public sealed record MemberEvicted(AgentId Agent, string Reason) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"evict {Agent}";
    }

    /// <summary>
    /// An operator asks for the log to be on these agents. The agent handles it; the core skips it.
    /// </summary>
    public sealed record ReplicasRequested(IReadOnlyList<AgentId> Agents) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"replicate {string.Join(' ', Agents)}";
    }

    /// <summary>A step of a change of the log's replicas. The agent handles it; the core skips it.</summary>
    public sealed record ReplicaReported(ReadOnlyMemory<byte> Report) : LogEntry;

    /// <summary>An operator lifts an agent's ban or eviction.</summary>
    public sealed record MemberCleared(AgentId Agent) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"pardon {Agent}";
    }

    /// <summary>A campaign was submitted.</summary>
    /// <param name="Graph">Its validated DAG.</param>
    /// <param name="Body">The digest of the submitted bytes. The same id with another body is a conflict.</param>
    public sealed record CampaignSubmitted(CampaignGraph Graph, Digest Body) : LogEntry
    {
        /// <summary>The campaign's owner.</summary>
        public CampaignOwner Owner { get; init; } = CampaignOwner.Anonymous;

        /// <summary>The bytes that the owner signed, which the archive keeps. The core does not read them.</summary>
        public ReadOnlyMemory<byte> Bytes { get; init; }

        /// <summary>
        /// Whether the graph is no longer the one that the log entry gives, so that it has to be saved too.
        /// </summary>
        public bool HasOtherGraph { get; init; }

        /// <summary>
        /// The firing that the graph was derived from; null if a user submitted it. The body is then the trigger's
        /// digest, since that is what the owner signed.
        /// </summary>
        public TriggerFiring? Firing { get; init; }
    }

    /// <summary>The program of an open campaign adds to it.</summary>
    /// <param name="Append">What it adds.</param>
    /// <param name="Body">The digest of its bytes.</param>
    /// <param name="SizeBytes">Their number.</param>
    public sealed record CampaignAppended(CampaignAppend Append, Digest Body, int SizeBytes) : UserRequest
    {
        /// <summary>The bytes that were signed; empty to encode them anew. The core does not read them.</summary>
        public ReadOnlyMemory<byte> Bytes { get; init; }

        /// <summary>The attempt of the program at the entry's author; null if the owner has signed instead.</summary>
        public Attempt? Attempt { get; init; }

        /// <inheritdoc/>
        public override string SignedText => $"append {Append.Campaign} {Body}";
    }

    /// <summary>Cancels all activities of a campaign that are not final.</summary>
    public sealed record CampaignCanceled(CampaignId Campaign, string Reason) : UserRequest
    {
        /// <summary>Whether an open campaign stops safely instead, unless it is stopping already.</summary>
        public bool IsSafe { get; init; }

        /// <inheritdoc/>
        public override string SignedText => $"cancel {Campaign}";
    }

    /// <summary>Cancels some activities and skips their dependents.</summary>
    /// <param name="Campaign">Their campaign.</param>
    /// <param name="Activities">Their indexes. Final activities are unaffected.</param>
    /// <param name="Reason">A one-line reason.</param>
    public sealed record ActivitiesCanceled(CampaignId Campaign, IReadOnlyList<int> Activities, string Reason)
        : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"cancel-activities {Campaign}";
    }

    /// <summary>The owner approves or rejects an activity that waits for it.</summary>
    /// <param name="Campaign">Its campaign.</param>
    /// <param name="Activity">Its name.</param>
    /// <param name="IsApproved">The decision.</param>
    /// <param name="Reason">One line that says who decided, and why.</param>
    public sealed record ApprovalDecided(CampaignId Campaign, string Activity, bool IsApproved, string Reason)
        : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"{(IsApproved ? "approve" : "reject")} {Campaign} {Activity}";
    }

    /// <summary>
    /// Retries failed, canceled or skipped activities, together with their unsuccessful dependencies.
    /// </summary>
    /// <param name="Campaign">The campaign.</param>
    /// <param name="Activities">Their indexes; empty for all.</param>
    public sealed record CampaignRetried(CampaignId Campaign, IReadOnlyList<int> Activities) : UserRequest
    {
        /// <summary>The results that no reachable agent holds, which are made again too.</summary>
        public IReadOnlyList<LostOutput> Lost { get; init; } = [];

        /// <inheritdoc cref="CampaignAppended.Attempt"/>
        /// <remarks>A program can have only lost results made again.</remarks>
        public Attempt? Attempt { get; init; }

        /// <inheritdoc/>
        public override string SignedText => $"retry {Campaign}";
    }

    /// <summary>Deletes a finished campaign.</summary>
    public sealed record CampaignDeleted(CampaignId Campaign) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"delete {Campaign}";
    }

    /// <summary>Protects a campaign from deletion, or ends that.</summary>
    public sealed record CampaignPinned(CampaignId Campaign, bool IsPinned) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"{(IsPinned ? "pin" : "unpin")} {Campaign}";
    }

    /// <summary>An operator sets which finished campaigns are kept.</summary>
    public sealed record RetentionChanged(RetentionLimits Limits) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText =>
            $"set-retention {Limits.MaxAgeMicros} {Limits.MaxBytes} {Limits.MinAgeMicros}";
    }

    /// <summary>Applies the retention now. It names no campaign, so its author cannot choose any.</summary>
    public sealed record RetentionDue : LogEntry;

    /// <summary>
    /// Every agent archives the finished campaigns and takes a snapshot of the state after this entry.
    /// </summary>
    /// <param name="Previous">The last snapshot, so that only one of two concurrent requests counts.</param>
    public sealed record SnapshotRequested(ulong Previous) : LogEntry;

    /// <summary>The author has stored a snapshot and vouches for it. The host counts these entries.</summary>
    /// <param name="Snapshot">The snapshot's sequence number.</param>
    /// <param name="Digest">Its digest.</param>
    /// <param name="Proof">The author's certificates and signature.</param>
    public sealed record SnapshotSigned(ulong Snapshot, Digest Digest, OwnerProof Proof) : LogEntry;

    /// <summary>Adds a trigger.</summary>
    /// <param name="Trigger">Its definition.</param>
    /// <param name="Owner">Its owner, with the signature that every firing repeats.</param>
    public sealed record TriggerAdded(TriggerDefinition Trigger, CampaignOwner Owner) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"add-trigger {Trigger.Digest}";
    }

    /// <summary>Replaces the template and the limits of a trigger, which keeps what it has fired.</summary>
    /// <param name="Trigger">Its new definition.</param>
    /// <param name="Owner">Its owner, with a signature over that definition.</param>
    public sealed record TriggerUpdated(TriggerDefinition Trigger, CampaignOwner Owner) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"update-trigger {Trigger.Digest}";
    }

    /// <summary>Pauses, resumes or removes a trigger.</summary>
    public sealed record TriggerRequested(string Name, TriggerAction Action) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"{Action.ToString().ToLowerInvariant()}-trigger {Name}";
    }

    /// <summary>An operator sets on how many agents results are kept.</summary>
    public sealed record CopiesChanged(int Count) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"set-copies {Count}";
    }

    /// <summary>An operator sets the scheduling policy of all agents.</summary>
    public sealed record PolicyChanged(PolicySettings Settings) : UserRequest
    {
        /// <inheritdoc/>
        public override string SignedText => $"set-policy {Settings.Name} {string.Join(',', Settings.Weights.All)} "
            + $"{Settings.CallsPerHour} {Settings.Adviser.Text} {Settings.Objectives}";
    }

    /// <summary>The adviser of the <c>llm</c> policy reports one call to its model.</summary>
    /// <param name="Revision">The sequence number of the <see cref="PolicyChanged"/> that the call was for.</param>
    /// <param name="Decisions">The model's decisions, in its order; empty if the call failed.</param>
    /// <param name="Problem">Why the call failed; empty if it did not.</param>
    public sealed record QueueAdvised(ulong Revision, IReadOnlyList<Advice> Decisions, string Problem) : LogEntry;

    /// <summary>A committee's decision: a batch of assignments for a slot, with its certificate.</summary>
    public sealed record Assigned(Slot Slot, Batch Batch, Certificate Certificate) : LogEntry;

    /// <summary>Progress reports for some of the author's runs.</summary>
    /// <param name="Author">The author and its incarnation.</param>
    /// <param name="Runs">The reports; empty in a no-op entry that only advances log time.</param>
    public sealed record Running(MemberKey Author, IReadOnlyList<RunReport> Runs) : LogEntry;

    /// <summary>The results of some of the author's runs: succeeded, failed or released.</summary>
    public sealed record Finished(MemberKey Author, IReadOnlyList<RunResult> Runs) : LogEntry;

    /// <summary>A member's workers have changed.</summary>
    /// <param name="Incarnation">The author's incarnation.</param>
    /// <param name="Offer">It replaces that incarnation's earlier offer.</param>
    public sealed record WorkersOffered(Incarnation Incarnation, WorkerOffer Offer) : LogEntry;
}
