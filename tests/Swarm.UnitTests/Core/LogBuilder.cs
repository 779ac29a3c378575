using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Builds a log entry by entry, as agents would, and applies it to a <see cref="ReplicatedState"/>.</summary>
internal sealed class LogBuilder
{
    private const long Epoch = 1_700_000_000_000_000;

    private readonly Capabilities _offer;
    private long _waitedMicros;

    /// <summary>Starts a log whose agents all have the same capabilities.</summary>
    internal LogBuilder(int cores = 1, long memoryBytes = 0)
    {
        _offer = new Capabilities([Expansion.Plugin, "noop"], [], [], new Resources(1000 * cores, memoryBytes), 1000);
        Settings = new CoreSettings { Capabilities = _offer, PublicKey = KeyOf("z"), Endpoint = "z:1" };
        State = new ReplicatedState(Settings);
    }

    internal CoreSettings Settings { get; }

    internal ReplicatedState State { get; }

    internal ApplyResult LastResult { get; } = new();

    internal List<AgentInput.LogEntryRead> Log { get; } = [];

    internal MemberKey Found(string name, int protocol = ProtocolVersion.Latest) => AppendArrival(
        name,
        nonce => new LogEntry.Founded(nonce, SwarmRules.Default, KeyOf(name), $"{name}:1", _offer)
        {
            Protocol = protocol,
        });

    /// <summary>Appends a join request of a new process, or of one that was removed from the view.</summary>
    internal MemberKey Join(string name, Incarnation before = default) => Join(name, _offer, before);

    /// <summary>Appends a join request with the given capabilities.</summary>
    internal MemberKey Join(string name, Capabilities offer, Incarnation before = default) =>
        AppendArrival(
            name, nonce => new LogEntry.Joining(nonce, KeyOf(name), $"{name}:1", offer) { Previous = before });

    /// <summary>Installs a view of the given members with the given votes.</summary>
    internal void Install(MemberKey[] votes, params MemberKey[] members)
    {
        MemberView view = MemberView.Of(
            State.View.Epoch + 1,
            members.Select(key => State.Views.Roster.Find(key.Agent) is { } known && known.Key == key
                ? known : new Member(key, KeyOf(key.Agent.Text), $"{key.Agent}:1", _offer)),
            []);
        Digest digest = view.DigestIn(State.Views.Swarm);
        Read("a", new LogEntry.ViewInstalled(
            view, [.. votes.Select(voter => Sign(new ViewVote(view.Epoch, digest, voter, default)))], 0));
    }

    /// <summary>Submits a campaign; each activity lists the activities whose outputs it reads.</summary>
    internal CampaignGraph Submit(params (string Name, string[] Reads)[] activities) =>
        Submit(Placement.Anywhere, activities);

    /// <summary>Submits a campaign whose activities share one placement.</summary>
    internal CampaignGraph Submit(Placement on, params (string Name, string[] Reads)[] activities) =>
        Submit(CampaignOwner.Anonymous, on, activities);

    /// <summary>Submits a campaign of a user.</summary>
    internal CampaignGraph Submit(CampaignOwner owner, params (string Name, string[] Reads)[] activities) =>
        Submit(owner, Placement.Anywhere, activities);

    /// <summary>Submits a campaign with the next free id: c0, c1 and so on.</summary>
    internal CampaignRecord Submit(CampaignOwner owner, CampaignId? resumes, ActivitySpec[] activities)
    {
        CampaignId id = CampaignId.Parse($"c{State.Ledger.Campaigns.Count}");
        CampaignGraph graph = CampaignGraph.Create(
            id, "campaign", activities, [], new CampaignSettings { ResumeFrom = resumes });
        Read("a", new LogEntry.CampaignSubmitted(graph, Digest.Of([1])) { Owner = owner });
        return State.Ledger.Find(id)!;
    }

    private CampaignGraph Submit(CampaignOwner owner, Placement on, (string Name, string[] Reads)[] activities)
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"),
            "campaign",
            [.. activities.Select(one => new ActivitySpec
            {
                Name = one.Name,
                Plugin = "noop",
                Placement = on,
                Outputs = [new DataRef.Relative("x" + one.Name)],
                Inputs = [.. one.Reads.Select(name => new ActivityInput(new DataRef.Output(name, "x" + name), name))],
            })],
            []);
        Read("a", new LogEntry.CampaignSubmitted(graph, Digest.Of([1])) { Owner = owner });
        return graph;
    }

    /// <summary>Assigns an activity's open attempt to the first member and finishes it with the outcome.</summary>
    internal void Run(CampaignGraph graph, int index, ActivityOutcome outcome) =>
        Run(graph, index, State.View.Members[0].Key, outcome);

    /// <summary>Assigns an activity's open attempt to a member and finishes it with the outcome.</summary>
    internal void Run(CampaignGraph graph, int index, MemberKey winner, ActivityOutcome outcome) =>
        End(Assign(graph, index, winner), winner, outcome);

    /// <summary>Appends the holder's result for an attempt.</summary>
    internal void End((ActivityId Activity, Attempt Attempt) run, MemberKey holder, ActivityOutcome outcome)
    {
        Read(holder.Agent.Text, new LogEntry.Finished(holder, [new RunResult(run.Activity, run.Attempt, outcome)]));
        Assert.Empty(LastResult.Refused);
    }

    /// <summary>Assigns an activity's open attempt to a member with a quorum certificate.</summary>
    internal (ActivityId Activity, Attempt Attempt) Assign(CampaignGraph graph, int index, MemberKey winner)
    {
        ActivityId activity = new(graph.Id, index);
        Attempt attempt = State.Ledger.Find(graph.Id)!.Activities[index].Attempt;
        Decide(new Batch([new BatchItem(activity, attempt, winner)]));
        return (activity, attempt);
    }

    /// <summary>Appends the decision of a batch with a quorum certificate.</summary>
    internal void Decide(Batch batch)
    {
        Slot slot = State.NextSlot(0);
        Digest digest = batch.DigestIn(State.Views.Swarm, slot);
        SignedVote[] votes =
        [
            .. State.CommitteeOf(0).Members.Take(State.CommitteeOf(0).Quorum.Size).Select(voter =>
                Sign(new(slot, 0, VotePhase.Commit, digest, voter, default), State.Views.Swarm)),
        ];
        Read("a", new LogEntry.Assigned(slot, batch, new Certificate(slot, 0, digest, votes)));
        Assert.Null(LastResult.IgnoreReason);
    }

    /// <summary>Appends and applies an entry, one second after the previous one.</summary>
    internal void Read(string author, LogEntry entry)
    {
        Log.Add(new AgentInput.LogEntryRead(
            (ulong)Log.Count + 1, AgentId.Parse(author), Epoch + (Log.Count * 1_000_000L) + _waitedMicros, entry));
        State.Apply(Log[^1], LastResult);
    }

    /// <summary>Delays the next entry.</summary>
    internal void Wait(long micros) => _waitedMicros += micros;

    private MemberKey AppendArrival(string name, Func<Digest, LogEntry> entry)
    {
        Read(name, entry(Digest.Of([(byte)Log.Count])));
        return new MemberKey(AgentId.Parse(name), new Incarnation((ulong)Log.Count));
    }

    /// <summary>The vote with its voter's signature.</summary>
    internal static SignedVote Sign(SignedVote vote, Digest swarm) =>
        vote with { Signature = FakeSignatures.Sign(vote.Voter.Agent, Statement.Of(vote, swarm)) };

    private ViewVote Sign(ViewVote vote) => vote with
    {
        Signature = FakeSignatures.Sign(vote.Voter.Agent, Statement.Of(vote, State.Views.Swarm)),
    };

    private static PublicKey KeyOf(string name) => FakeSignatures.KeyOf(AgentId.Parse(name));
}
