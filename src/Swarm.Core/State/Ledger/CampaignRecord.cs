using System.Runtime.InteropServices;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>One campaign in the replicated state.</summary>
internal sealed partial class CampaignRecord
{
    private static readonly int s_states = Enum.GetValues<ActivityState>().Length;

    private readonly List<ActivityRecord> _activities;
    private readonly int[] _counts = new int[s_states];
    private readonly SortedDictionary<int, SortedSet<AgentId>> _failedAt = [];
    private readonly SortedDictionary<int, StatusNote> _notes = [];
    private Dictionary<int, ActivitySpec>? _raised;
    private SortedSet<int>? _repeated;
    private long _loggedBytes;

    internal CampaignRecord(LogEntry.CampaignSubmitted submission, ulong accepted, long brokerMicros)
    {
        CampaignGraph graph = submission.Graph;
        Submission = submission;
        Owner = submission.Owner with { Proof = null };
        Graph = graph;
        Hash = RendezvousHash.Hash(graph.Id.Text);
        Accepted = accepted;
        AcceptedMicros = brokerMicros;
        _activities = new(graph.Activities.Count);
        CollectionsMarshal.SetCount(_activities, graph.Activities.Count);
        _counts[(int)ActivityState.Created] = Activities.Length;
        for (int i = 0; i < Activities.Length; i++)
        {
            Activities[i].Attempt = Attempt.First;
            Activities[i].OpenParents = graph.Parents(i).Length;
        }
    }

    /// <summary>Its DAG, with the activities that were generated so far.</summary>
    internal CampaignGraph Graph { get; private set; }

    /// <summary>The approvals that were given and the hooks whose event has happened, by their index.</summary>
    internal SortedDictionary<int, OpenGate> Gates { get; } = [];

    /// <summary>The hash of its id, from which its activities' hashes are derived.</summary>
    internal ulong Hash { get; }

    /// <summary>The signed submission, with the graph as it has grown. The archive keeps it.</summary>
    internal LogEntry.CampaignSubmitted Submission { get; private set; }

    /// <summary>The digest of the submitted bytes.</summary>
    internal Digest Body => Submission.Body;

    /// <summary>Whether it was submitted under a protocol that has resume, checkpoints and retry policies.</summary>
    internal bool HasControls { get; init; }

    /// <summary>The state of its program; null if it was submitted whole.</summary>
    internal ProgramRecord? Program { get; set; }

    /// <summary>Whether its program may still add activities.</summary>
    internal bool IsOpen => Program is { IsOpen: true };

    /// <summary>The starts of its activities that start at most once.</summary>
    internal SingleStarts Starts { get; } = new();

    /// <summary>The ends of the pauses that have begun, in broker time, by the index of their activities.</summary>
    internal SortedDictionary<int, long> PauseEnds { get; } = [];

    /// <summary>The sizes of its activities' inputs.</summary>
    internal SizeTable Sizes { get; } = new();

    /// <summary>The checkpoints of its activities.</summary>
    internal CheckpointTable Checkpoints { get; } = new();

    /// <summary>Its result reuse state.</summary>
    internal ReuseRecord Reuse { get; } = new();

    internal CampaignOwner Owner { get; }

    /// <summary>The time of the last accepted cancel or retry request, by the requester's clock.</summary>
    internal long LastRequestMicros { get; private set; }

    /// <summary>Authorises a request and rejects replays.</summary>
    /// <returns>Why it is rejected; null if it is accepted.</returns>
    internal string? AcceptRequest(Requester requester, string action)
    {
        string? problem = CampaignPermissions.GetRefusalReason(requester.User, Owner, action)
            ?? (requester.IsAfter(LastRequestMicros) ? null : "a newer request was already applied");
        LastRequestMicros = problem is null ? Math.Max(LastRequestMicros, requester.AtMicros) : LastRequestMicros;
        return problem;
    }

    /// <summary>The sequence number of its submission.</summary>
    internal ulong Accepted { get; }

    /// <summary>When it was accepted, in broker time.</summary>
    internal long AcceptedMicros { get; }

    /// <summary>When it ended, in broker time; 0 while it is running.</summary>
    internal long EndedMicros { get; set; }

    /// <summary>Created, running or a final state.</summary>
    internal ActivityState State { get; set; } = ActivityState.Created;

    /// <summary>The number of its last change.</summary>
    internal long LastChange { get; set; }

    /// <summary>The index of the activity that failed first, or -1.</summary>
    internal int RootCause { get; set; } = -1;

    /// <summary>The failure message of <see cref="RootCause"/>.</summary>
    internal string RootCauseMessage { get; set; } = "";

    /// <summary>The state of each activity. <see cref="Grow"/> may move them.</summary>
    internal Span<ActivityRecord> Activities => CollectionsMarshal.AsSpan(_activities);

    /// <summary>The activities that have had more than one attempt, in order.</summary>
    internal IEnumerable<int> Repeated => _repeated ?? [];

    /// <summary>Whether it has ended. Only a retry reopens it.</summary>
    internal bool IsFinal => State.IsFinal();

    internal int Count(ActivityState state) => _counts[(int)state];

    internal int FinalCount { get; private set; }

    /// <summary>Whether each open attempt can add a value to the log. Those of another site go home as files.</summary>
    internal bool HasRoomForValues => Owner.Site is null
        && _loggedBytes + ((long)OpenCount * LoggedValues.MaxBytes) <= LoggedValues.MaxCampaignBytes;

    private int OpenCount =>
        Count(ActivityState.Assigned) + Count(ActivityState.StagingIn) + Count(ActivityState.Running);

    /// <summary>The attempt that it stands for, if another site delegated it and said so.</summary>
    internal DelegatedAttempt? Hosted => Graph.Activities is [.., { Delegated: { } one }] && Owner.Site is not null
        ? one : null;

    private string ListedName => Hosted is { } hosted ? $"{Owner.Site}:{hosted.Activity.Campaign}" : Graph.Name;

    /// <summary>What a listing shows of it.</summary>
    internal CampaignHeader Header => new(Graph.Id, ListedName, Owner.Name, Body, Accepted, AcceptedMicros)
    {
        State = State,
        EndedMicros = EndedMicros,
        LastChange = LastChange,
        Activities = Activities.Length,
        Completed = Count(ActivityState.Completed),
        Failed = Count(ActivityState.Failed),
        Canceled = Count(ActivityState.Canceled),
        Skipped = Count(ActivityState.Skipped),
        Running = OpenCount,
        Reused = Reuse.ReusedCount,
        ResumeFrom = Graph.Settings.ResumeFrom ?? default,
        LastRequestMicros = LastRequestMicros,
        Program = Program is not { } one ? default
            : new(one.State, one.Appends, one.Writer, one.HeardMicros, Graph.Program >= 0),
    };

    /// <summary>
    /// The size of the outputs at each agent that holds some, in order of their names. A reused result that was
    /// produced at the same agent takes no more room.
    /// </summary>
    internal IEnumerable<(AgentId Agent, long Bytes)> StoredBytes =>
        from index in Enumerable.Range(0, Activities.Length)
        where Activities[index] is { State: ActivityState.Completed, Outputs: { Count: > 0, Content: null } }
        let holder = Activities[index].Holder.Agent
        group Reuse.OriginOf(index)?.Producer == holder ? 0 : Activities[index].Outputs!.TotalBytes by holder into sizes
        orderby sizes.Key
        select (sizes.Key, sizes.Aggregate(0L, (sum, bytes) => long.CreateSaturating((Int128)sum + bytes)));

    /// <summary>Replaces its graph by one with further activities, which are created.</summary>
    internal void Grow(CampaignGraph grown)
    {
        int added = grown.Activities.Count - Activities.Length;
        Graph = grown;
        Submission = Submission with { Graph = grown, HasOtherGraph = true };
        _activities.AddRange(Enumerable.Repeat(new ActivityRecord { Attempt = Attempt.First }, added));
        _counts[(int)ActivityState.Created] += added;
    }

    /// <summary>Gives an activity the number of its next attempt.</summary>
    internal void AdvanceAttempt(int index) => SetAttempt(index, Activities[index].Attempt.Next);

    /// <summary>Sets the number of an activity's attempt, which never falls.</summary>
    internal void SetAttempt(int index, Attempt attempt)
    {
        Activities[index].Attempt = attempt;
        if (attempt.Number > 1)
        {
            (_repeated ??= []).Add(index);
        }
    }

    /// <summary>Sets or removes an activity's outputs.</summary>
    internal void SetOutputs(int index, OutputManifest? outputs)
    {
        if (Activities[index] is { Outputs.Content: { } value, Attempt: var attempt })
        {
            Program?.FirstValues.TryAdd(index, (attempt, value));
        }

        _loggedBytes += (outputs?.Content?.Length ?? 0) - (Activities[index].Outputs?.Content?.Length ?? 0);
        Activities[index].Outputs = outputs;
    }

    /// <summary>Sets an activity's state and updates the counts.</summary>
    internal void Set(int index, ActivityState state)
    {
        _counts[(int)Activities[index].State]--;
        _counts[(int)state]++;
        FinalCount += (state.IsFinal() ? 1 : 0) - (Activities[index].State.IsFinal() ? 1 : 0);
        Activities[index].State = state;
        if (!state.IsOpen())
        {
            SetNote(index, StatusNote.None);
        }
    }

    /// <summary>An activity as its next attempt runs it, with automatic limits or those that retries raised.</summary>
    internal ActivitySpec Spec(int index) =>
        _raised is not null && _raised.TryGetValue(index, out ActivitySpec? raised) ? raised : Graph.Activities[index];

    /// <summary>Sets the limits of an activity's further attempts.</summary>
    internal void Raise(int index, ActivitySpec spec) => (_raised ??= [])[index] = spec;

    /// <summary>An activity as its open attempt has it: a reuse check needs no resources.</summary>
    internal ActivitySpec AttemptSpec(int index) => Reuse.CheckOf(index)?.Spec ?? Spec(index);

    /// <summary>Whether the attempt of an activity only checks an earlier result.</summary>
    internal bool IsReuseCheck(int index) => Reuse.CheckOf(index) is not null;

    /// <summary>Whether an activity was completed with an earlier result.</summary>
    internal bool IsReused(int index) => Reuse.IsReused(index);

    /// <summary>Whether a linked site completed an activity, and all its outputs were brought to this one.</summary>
    internal bool IsBroughtHome(int index) =>
        Activities[index] is { State: ActivityState.Completed, Holder.Agent.IsSite: true }
        && (Reuse.OriginOf(index)?.Provenance ?? Reuse.ProvenanceOf(index)).IsAtHome;

    /// <summary>Why an earlier result was not reused; empty if none was considered.</summary>
    internal string RerunReason(int index) => IsReused(index) ? "" : Reuse.RerunReason(index);

    /// <summary>The run order for an activity's open attempt. A view tells which inputs are at risk.</summary>
    internal RunOrder OrderOf(int index, Attempt attempt, MemberView? view = null)
    {
        SortedDictionary<int, ProducedOutput> inputs = [];
        foreach (int parent in Graph.Parents(index))
        {
            if (MissingInputs.IsMissing(this, index, parent))
            {
                continue;
            }

            ActivityRecord producer = Activities[parent];
            inputs[parent] = new ProducedOutput(producer.Holder.Agent, producer.Outputs ?? OutputManifest.Empty)
            {
                IsAtRisk = producer is { Outputs: { Count: > 0, Content: null }, Holder.Agent.IsSite: false }
                    && view?.Has(producer.Holder) == false,
                IsBroughtHome = IsBroughtHome(parent),
            };
        }

        ActivitySpec spec = HookTransitions.WithEvent(this, index, AttemptSpec(index));
        spec = PegasusHookTime.AddTo(spec, Activities[index].ReadyMicros);
        spec = TriggerTime.AddTo(Graph, WebhookFacts.AddTo(this, spec));
        spec = MissingInputs.Without(this, index, spec);

        // On an agent with one core, its steps could never start beside it.
        spec = index == Graph.Program ? spec with { Resources = spec.Resources with { MilliCores = 0 } } : spec;
        spec = Reuse.RerunReason(index) == ReuseFinder.StillForced ? spec with { IsForced = true } : spec;
        RunOrder order = new(new ActivityId(Graph.Id, index), attempt, Graph, inputs)
        {
            Adjusted = ReferenceEquals(spec, Graph.Activities[index]) ? null : spec,
            Reuse = Reuse.CheckOf(index)?.Candidate,
            Checkpoint = Checkpoints.Of(index),
            MaxFailedElements = Graph.Settings.StopAfterFailures is > 0 and int limit
                && Activities[index].Tries >= spec.Retries && spec.Hook is null ? limit : null,
            EarlierOutputs = attempt == Attempt.First ? null : Graph.Children(index).ToArray()
                .Where(reader => !MissingInputs.IsMissing(this, reader, index))
                .Select(reader => Reuse.ReplacedInput(reader, index)).FirstOrDefault(read => read is not null),
            EarlierProvenance = Reuse.ProvenanceOf(index),
            Owner = Owner,
        };
        return Hosted is { } hosted ? order.Continue(hosted) : order;
    }

    /// <summary>An activity's sort key in the ready queue.</summary>
    internal ReadyActivity Ready(int index) =>
        new(Activities[index].Urgency, Accepted, Activities[index].IsSuspect, Graph.Id, index)
        {
            Priority = (short)Graph.Activities[index].Priority,
        };

    /// <summary>An activity as policies see it.</summary>
    internal ReadyWork Work(int index) => new(Graph, index, Activities[index].ReadySequence)
    {
        Holders = () => HoldersOf(index),
        Spec = Spec(index),
        ReadyMicros = Activities[index].ReadyMicros,
    };

    /// <summary>The agents at which its steps keep failing.</summary>
    internal StepFailures Failures { get; } = new();

    /// <summary>Whether an activity's step keeps failing at an agent.</summary>
    internal bool Suspects(int index, AgentId agent) =>
        !Failures.IsEmpty && Failures.IsSuspect(KindOf(index), agent.Text);

    /// <summary>An activity as the bandit sees it.</summary>
    internal WorkKind KindOf(int index) => WorkKind.Of(Owner.Name, Graph, index);

    /// <summary>The activities whose outputs one reads, once for each input that is not missing.</summary>
    internal IEnumerable<int> ProducersOf(int index)
    {
        foreach (ActivityInput input in Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.Output output && Graph.TryFind(output.Activity, out int producer)
                && !MissingInputs.IsMissing(this, index, producer))
            {
                yield return producer;
            }
        }
    }

    private List<AgentId> HoldersOf(int index) =>
        [.. ProducersOf(index).Select(producer => Activities[producer].Holder.Agent)];

    /// <summary>The progress note of an activity's open attempt; may be empty.</summary>
    internal StatusNote NoteOf(int index) => _notes.GetValueOrDefault(index, StatusNote.None);

    /// <inheritdoc cref="CampaignLedger.SetNote"/>
    internal void SetNote(int index, StatusNote note)
    {
        if (note.Text.Length > 0)
        {
            _notes[index] = note;
        }
        else if (_notes.Count > 0)
        {
            _notes.Remove(index);
        }
    }

    /// <summary>Records that an activity failed at an agent, so that other agents are preferred.</summary>
    internal void MarkFailedAt(int index, AgentId agent)
    {
        if (!_failedAt.TryGetValue(index, out SortedSet<AgentId>? agents))
        {
            _failedAt[index] = agents = [];
        }

        agents.Add(agent);
    }

    internal void ClearFailedAt(int index) => _failedAt.Remove(index);

    internal void ClearFailedAt(int index, IEnumerable<AgentId> agents) =>
        _failedAt.GetValueOrDefault(index)?.ExceptWith(agents);

    internal bool HasFailedAt(int index, AgentId agent) =>
        _failedAt.Count > 0 && _failedAt.TryGetValue(index, out SortedSet<AgentId>? agents) && agents.Contains(agent);
}
