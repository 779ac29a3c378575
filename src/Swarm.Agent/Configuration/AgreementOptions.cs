using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Agent.Configuration;

/// <summary>
/// Consensus and failure detection. For mode, seats, depth and loss wait only the founder's value counts: it is in the
/// first entry of the log, and all agents follow it.
/// </summary>
public sealed record AgreementOptions
{
    /// <summary>
    /// How votes are exchanged: <c>AllToAll</c> is the fastest, <c>Collector</c> sends fewer messages but signs more,
    /// and <c>SingleVote</c> signs least but relies on the broker. Default AllToAll.
    /// </summary>
    public AgreementMode Mode { get; init; } = SwarmRules.Default.Mode;

    /// <summary>
    /// The maximum committee size, 1 to 31. A committee of 3f + 1 tolerates f Byzantine members; a larger one needs
    /// more signatures per decision. Default 7.
    /// </summary>
    public int Seats { get; init; } = SwarmRules.Default.Seats;

    /// <summary>
    /// The pipeline depth: how many decisions of a bucket may be in flight before the first is in the log, 1 to 16. A
    /// higher value hides latency to the broker and between members; 1 disables pipelining. Default 4.
    /// </summary>
    public int Depth { get; init; } = SwarmRules.Default.Depth;

    /// <summary>
    /// The scheduling policy that this agent uses until an operator sets one for all with 'swarm policy set'. Use the
    /// same on all agents. Default Swarm.
    /// </summary>
    public PolicyKind Policy { get; init; } = PolicyKind.Swarm;

    /// <summary>
    /// The highest protocol version that this agent offers. The swarm activates a version as soon as all agents offer
    /// it, and the previous release can then no longer join. Set the active version here to keep a downgrade
    /// possible. Default: the highest of this release.
    /// </summary>
    public int MaxProtocol { get; init; } = ProtocolVersion.Latest;

    /// <summary>
    /// How long a member may be silent before this agent considers it failed, 1.5 s to 1 h. A lower value reruns its
    /// work sooner, but may remove members that are only slow. Use the same on all agents. Default 2.5 s.
    /// </summary>
    public TimeSpan DeadAfter { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// How long unreachable members have to answer in the log before a minority may go on without them, 1 s to 1 h.
    /// It should exceed the failover time of the broker. Default 10 s.
    /// </summary>
    public TimeSpan LossWait { get; init; } = TimeSpan.FromMicroseconds(ReplayLimits.Default.LossWaitMicros);

    internal SwarmRules Rules => new(Mode, Checked("seats", Seats, 1, SwarmRules.MaxSeats))
    {
        Depth = Checked("depth", Depth, 1, SwarmRules.MaxDepth),
        Limits = ReplayLimits.Default with { LossWaitMicros = Checked("lossWait", LossWait, leastSeconds: 1) },
    };

    internal int Protocol => Checked("maxProtocol", MaxProtocol, ProtocolVersion.Previous, ProtocolVersion.Latest);

    internal long DeadAfterMicros => Checked("deadAfter", DeadAfter, leastSeconds: 1.5);

    /// <summary>The first configuration error, naming its key.</summary>
    internal IEnumerable<string> GetProblems()
    {
        try
        {
            _ = (Rules, Protocol, DeadAfterMicros);
            return [];
        }
        catch (SwarmException invalid)
        {
            return [invalid.Message];
        }
    }

    private static int Checked(string key, int value, int least, int most) => value >= least && value <= most ? value
        : throw Invalid($"'agreement.{key}' is {value}: use {least} to {most}");

    private static long Checked(string key, TimeSpan value, double leastSeconds) =>
        value.TotalSeconds >= leastSeconds && value.TotalHours <= 1 ? (long)value.TotalMicroseconds
            : throw Invalid($"'agreement.{key}' is {value.TotalSeconds} s: use {leastSeconds} s to 1 h");

    private static SwarmException Invalid(string message) => new(ErrorCode.PeerRefused, message);
}
