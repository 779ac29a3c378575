using Swarm.Agent.Loop;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core;

/// <summary>A single core with a log that acknowledges at once. Runs last until the test ends them.</summary>
internal sealed class SoloSwarm
{
    private const long Epoch = 1_700_000_000_000_000;
    private const long TickMicros = 100_000;

    private readonly AgentId _id = AgentId.Parse("solo");
    private readonly Queue<AgentInput> _inputs = new();
    private readonly Outbox _outbox = new();
    private long _now;

    internal SoloSwarm(
        Func<RecordedProcess, InputRecorder>? record = null, AllowPolicy? allow = null, long lastsMicros = 0,
        Resources? offers = null, string[]? plugins = null, string[]? clusterPlugins = null)
    {
        Settings = new()
        {
            Capabilities = new Capabilities(plugins ?? ["noop"], [], [], offers ?? Resources.OneCore, 1000)
            {
                Allow = allow ?? AllowPolicy.AllUsers,
                ClusterPlugins = clusterPlugins ?? [],
                EndsMicros = lastsMicros == 0 ? 0 : Epoch + lastsMicros,
            },
            PublicKey = FakeSignatures.KeyOf(_id),
            Endpoint = "solo:1",
            MayFound = true,
        };
        Core = new AgentCore(Settings, _id, 1);
        Recorder = record?.Invoke(new RecordedProcess(_id, PeerVersion.Text, 1, Settings));
        _inputs.Enqueue(new AgentInput.CaughtUp());
        Pass(1_000_000);
    }

    internal AgentCore Core { get; }

    internal InputRecorder? Recorder { get; }

    internal CoreSettings Settings { get; }

    internal List<AgentInput.LogEntryRead> Log { get; } = [];

    internal List<RunOrder> Runs { get; } = [];

    internal List<RunOrder> Prefetched { get; } = [];

    internal List<Effect.Cancel> Canceled { get; } = [];

    /// <summary>The current virtual time.</summary>
    internal Instant Now => new(_now);

    /// <summary>Whether the core's appends are lost.</summary>
    internal bool IsMute { get; set; }

    /// <summary>The size above which the log refuses an entry; null for no limit.</summary>
    internal int? MaxPayloadBytes { get; set; }

    /// <summary>The entries that were too large.</summary>
    internal List<LogEntry> Refused { get; } = [];

    /// <summary>Whether the broker's clock stands still.</summary>
    internal bool IsClockStopped { get; set; }

    /// <summary>The number of no-op entries.</summary>
    internal int EmptyReports => Log.Count(entry => entry.Event is LogEntry.Running { Runs.Count: 0 });

    /// <summary>Submits a campaign of the given activities.</summary>
    internal CampaignGraph Submit(params ActivitySpec[] activities)
    {
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "campaign", activities, []);
        Append(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
        Pass(1_000_000);
        return graph;
    }

    /// <summary>Submits an owner's campaign of activities that need nothing.</summary>
    internal void Submit(CampaignOwner owner, string id, int activities = 1)
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse(id),
            id,
            [.. Enumerable.Range(0, activities).Select(i => new ActivitySpec { Name = $"n{i}", Plugin = "noop" })],
            []);
        Append(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])) { Owner = owner });
        Pass(1_000_000);
    }

    /// <summary>Assigns the only agent an activity that it did not bid for.</summary>
    internal void Assign(ActivityId activity)
    {
        ReplicatedState state = new(Settings);
        Log.ForEach(entry => state.Apply(entry, new ApplyResult()));
        Slot slot = state.NextSlot(0);
        Batch batch = new([new BatchItem(activity, Attempt.First, Core.Self)]);
        Digest digest = batch.DigestIn(Core.Queries.Swarm, slot);
        SignedVote vote = LogBuilder.Sign(
            new(slot, 0, VotePhase.Commit, digest, Core.Self, default), Core.Queries.Swarm);
        Append(new LogEntry.Assigned(slot, batch, new Certificate(slot, 0, digest, [vote])));
    }

    /// <summary>Adds another agent and installs a view that contains only that one.</summary>
    internal void RemoveFromView()
    {
        AgentId other = AgentId.Parse("other");
        PublicKey key = FakeSignatures.KeyOf(other);
        ulong joined = Append(new LogEntry.Joining(Digest.Of([2]), key, "other:1", Settings.Capabilities), other);
        ReplicatedState state = new(Settings);
        Log.ForEach(entry => state.Apply(entry, new ApplyResult()));
        MemberView view = MemberView.Of(
            state.View.Epoch + 1,
            [new Member(new MemberKey(other, new Incarnation(joined)), key, "other:1", Settings.Capabilities)],
            []);
        ViewVote vote = new(view.Epoch, view.DigestIn(state.Views.Swarm), Core.Self, default);
        Append(new LogEntry.ViewInstalled(
            view,
            [vote with { Signature = FakeSignatures.Sign(_id, Statement.Of(vote, state.Views.Swarm)) }],
            0));
        Pass(TickMicros);
    }

    /// <summary>Ends a run successfully.</summary>
    internal void End(RunOrder run, OutputManifest outputs)
    {
        _inputs.Enqueue(new AgentInput.RunEnded(new RunResult(
            run.Activity, run.Attempt, new ActivityOutcome.Succeeded(outputs, RunFigures.None))));
        Pass(1_000_000);
    }

    /// <summary>Ends a run with an exit code.</summary>
    internal void Fail(RunOrder run) => _inputs.Enqueue(new AgentInput.RunEnded(new RunResult(
        run.Activity, run.Attempt, new ActivityOutcome.Failed(ErrorCode.ExitCode, "exit code 1", RunFigures.None))));

    /// <summary>Releases a run.</summary>
    internal void Release(RunOrder run) => _inputs.Enqueue(new AgentInput.RunEnded(new RunResult(
        run.Activity, run.Attempt, new ActivityOutcome.Released(ErrorCode.PeerUnreachable, "nobody answers"))));

    /// <summary>Reports a run's progress.</summary>
    internal void Advance(RunOrder run, ActivityState state, string note = "") =>
        _inputs.Enqueue(new AgentInput.RunAdvanced(new RunReport(run.Activity, run.Attempt, state, note)));

    /// <summary>Sends an operator command.</summary>
    internal void Order(OperatorCommand command) => _inputs.Enqueue(new AgentInput.Operator(command));

    /// <summary>Advances virtual time.</summary>
    internal void Pass(long micros)
    {
        for (long end = _now + micros; _now < end; _now += TickMicros)
        {
            _inputs.Enqueue(AgentInput.Tick.Instance);
            while (_inputs.TryDequeue(out AgentInput? input))
            {
                Step(input);
            }
        }
    }

    /// <summary>Ends a run successfully after some time, without a tick.</summary>
    internal void EndAfter(RunOrder run, long micros)
    {
        _now += micros;
        ActivityOutcome done = new ActivityOutcome.Succeeded(OutputManifest.Empty, new(RunMicros: micros));
        Step(new AgentInput.RunEnded(new RunResult(run.Activity, run.Attempt, done)));
        while (_inputs.TryDequeue(out AgentInput? input))
        {
            Step(input);
        }
    }

    internal void Post(AgentInput input) => _inputs.Enqueue(input);

    private void Step(AgentInput input)
    {
        Decide(input);
        Decide(AgentInput.Idle.Instance);
    }

    private void Decide(AgentInput input)
    {
        Recorder?.Add(input, new Instant(_now));
        _outbox.Clear();
        Core.Step(input, new Instant(_now), _outbox);
        Recorder?.SetEffectCount(_outbox.Effects.Count);
        foreach (Effect effect in _outbox.Effects.ToArray())
        {
            switch (effect)
            {
                case Effect.Append append:
                    _inputs.Enqueue(new AgentInput.AppendCompleted(append.Number, Answer(append.Event)));
                    break;
                case Effect.Sign sign:
                    _inputs.Enqueue(new AgentInput.Signed(sign.Draft, FakeSignatures.Sign(_id, sign.Statement)));
                    break;
                case Effect.Run run:
                    Runs.Add(run.Order);
                    break;
                case Effect.Prefetch prefetch:
                    Prefetched.Add(prefetch.Order);
                    break;
                case Effect.Cancel cancel:
                    Canceled.Add(cancel);
                    break;
                default:
                    break;
            }
        }
    }

    private AppendOutcome Answer(LogEntry entry)
    {
        if (MaxPayloadBytes is { } limit && LogEntryCodec.Encode(entry).Length > limit)
        {
            Refused.Add(entry);
            return new AppendOutcome.Refused(ErrorCode.CampaignTooLarge, "it is too large");
        }

        return IsMute ? new AppendOutcome.Unknown("no answer") : new AppendOutcome.Stored(Append(entry));
    }

    internal ulong Append(LogEntry entry, AgentId? author = null)
    {
        AgentInput.LogEntryRead stored = new(
            (ulong)Log.Count + 1, author ?? _id, Epoch + (IsClockStopped ? 0 : _now), entry);
        Log.Add(stored);
        _inputs.Enqueue(stored);
        return stored.Sequence;
    }
}
