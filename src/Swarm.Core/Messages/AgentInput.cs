using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>An input to the core.</summary>
public abstract record AgentInput
{
    private AgentInput()
    {
    }

    /// <summary>Time has passed.</summary>
    public sealed record Tick : AgentInput
    {
        public static Tick Instance { get; } = new();
    }

    /// <summary>
    /// The input queue is empty. The core runs the work that it defers in order to do it once per batch of inputs.
    /// </summary>
    public sealed record Idle : AgentInput
    {
        public static Idle Instance { get; } = new();
    }

    /// <summary>A message from a peer, authenticated by its connection.</summary>
    public sealed record Peer(MemberKey From, PeerMessage Message) : AgentInput;

    /// <summary>An outgoing message was signed.</summary>
    /// <param name="Draft">The unsigned message, as the core created it.</param>
    /// <param name="Signature">This agent's signature.</param>
    public sealed record Signed(PeerMessage Draft, ReadOnlyMemory<byte> Signature) : AgentInput
    {
        /// <summary>The message with its signature attached.</summary>
        public PeerMessage Message => Draft switch
        {
            PeerMessage.Proposal proposal => proposal with { Vote = proposal.Vote with { Signature = Signature } },
            PeerMessage.VoteCast cast => cast with { Vote = cast.Vote with { Signature = Signature } },
            PeerMessage.BallotChanged changed =>
                changed with { Change = changed.Change with { Signature = Signature } },
            PeerMessage.ViewProposed cut => cut with { Vote = cut.Vote with { Signature = Signature } },
            PeerMessage.RingsVoted rings => rings with { Vote = rings.Vote with { Signature = Signature } },
            PeerMessage.MembershipNews { Reports: [var own] } news =>
                news with { Reports = [own with { Signature = Signature }] },
            _ => throw Invariant.Unreachable(Draft),
        };
    }

    /// <summary>The next log entry was read.</summary>
    /// <param name="Sequence">Its sequence number.</param>
    /// <param name="Author">The agent that appended it, authenticated by the broker.</param>
    /// <param name="BrokerMicros">When the broker stored it, in microseconds since 1970.</param>
    /// <param name="Event">Its content.</param>
    public sealed record LogEntryRead(ulong Sequence, AgentId Author, long BrokerMicros, LogEntry Event) : AgentInput
    {
        /// <summary>The archived campaigns that the entry needs; see <c>CoreQueries.ArchivedNeededBy</c>.</summary>
        public IReadOnlyList<CampaignImage> Archived { get; init; } = [];
    }

    /// <summary>The state of a stable snapshot. It precedes all log entries, which then start after it.</summary>
    public sealed record SnapshotLoaded(StateImage Image) : AgentInput;

    /// <summary>
    /// Replay reached the position at which the log ended when reading began. Later entries are live.
    /// </summary>
    public sealed record CaughtUp : AgentInput;

    /// <summary>An append succeeded, was rejected or timed out.</summary>
    /// <param name="Number">The number of the <see cref="Effect.Append"/>.</param>
    /// <param name="Outcome">The outcome.</param>
    public sealed record AppendCompleted(long Number, AppendOutcome Outcome) : AgentInput;

    /// <summary>A local run advanced to its next stage.</summary>
    public sealed record RunAdvanced(RunReport Report) : AgentInput;

    /// <summary>The programs of a local run have ended, so its time limit no longer applies.</summary>
    public sealed record RunStoring(ActivityId Activity, Attempt Attempt) : AgentInput;

    /// <summary>A local run starts no more programs, and gives up its resources while it waits.</summary>
    public sealed record RunParked(ActivityId Activity, Attempt Attempt) : AgentInput;

    /// <summary>A local run ended.</summary>
    public sealed record RunEnded(RunResult Result) : AgentInput;

    /// <summary>A local run needs content that is not stored here. The caller chooses the request number.</summary>
    public sealed record DataRequested(DataRequest Need) : AgentInput;

    /// <summary>The result of an <see cref="Effect.LookUpData"/>.</summary>
    /// <param name="Asker">The requesting member.</param>
    /// <param name="Number">The peer's request number.</param>
    /// <param name="Offer">This agent's offer, or null.</param>
    public sealed record DataLookupCompleted(MemberKey Asker, long Number, DataOffer? Offer) : AgentInput;

    /// <summary>A transfer ended. Its measurements update the link estimates.</summary>
    /// <param name="Holder">The sender: a peer for a download, or this agent for an upload.</param>
    /// <param name="Bytes">The bytes transferred.</param>
    /// <param name="Micros">The duration.</param>
    public sealed record TransferMeasured(AgentId Holder, long Bytes, long Micros) : AgentInput;

    /// <summary>The path to a peer has changed. Until the first such input, it is direct.</summary>
    /// <param name="To">The peer.</param>
    /// <param name="Via">The forwarders, nearest first; empty if either end dials the other; null for no path.</param>
    public sealed record PathChanged(AgentId To, IReadOnlyList<AgentId>? Via) : AgentInput;

    /// <summary>This agent now holds all outputs of an activity's attempt.</summary>
    public sealed record OutputsHeld(ActivityId Activity) : AgentInput;

    /// <summary>The result of an <see cref="Effect.ComputeRings"/>: rings were built or evaluated.</summary>
    public sealed record RingsComputed(RingTaskResult Finding) : AgentInput;

    /// <summary>The result of an <see cref="Effect.AskPolicy"/>. The default policy decides what it lacks.</summary>
    /// <param name="Priorities">The priority of each job, or NaN.</param>
    /// <param name="Choice">The index of the chosen offer, or -1.</param>
    public sealed record PolicyAnswered(IReadOnlyList<double> Priorities, int Choice) : AgentInput;

    /// <summary>This agent has groups of workers. The offer has their shapes, and no total.</summary>
    public sealed record WorkersConfigured(WorkerOffer Offer) : AgentInput;

    /// <summary>A worker has connected.</summary>
    /// <param name="Name">Its name, which no connected worker has.</param>
    /// <param name="Shape">What it can run.</param>
    /// <param name="RemainingMicros">How long it stays; 0 if it has no end.</param>
    public sealed record WorkerJoined(string Name, WorkerShape Shape, long RemainingMicros) : AgentInput;

    /// <summary>A worker takes no more work. Each of its runs still reports its end.</summary>
    public sealed record WorkerLeft(string Name) : AgentInput;

    /// <summary>An earlier process of this agent left a run on a worker. It precedes the run's adoption.</summary>
    public sealed record WorkerRunFound(ActivityId Activity, Attempt Attempt, string Name, WorkerShape Shape)
        : AgentInput;

    /// <summary>An operator command.</summary>
    public sealed record Operator(OperatorCommand Command) : AgentInput;
}
