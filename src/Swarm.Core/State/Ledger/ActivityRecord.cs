using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>The mutable state of one activity. Its definition is in the campaign's graph.</summary>
/// <remarks>
/// Every agent keeps one record for each activity in the swarm, so the struct is packed: fields used only while the
/// activity is ready share storage with fields used only while an attempt is open.
/// </remarks>
internal partial struct ActivityRecord
{
    // The backoffs add up to nearly a minute before the release limit is reached, so that an unreachable resource has
    // time to return.
    private const long FirstBackoffMicros = 500_000;
    private const long MaxBackoffMicros = 16_000_000;
    private const int MaxDoublings = 5;

    // The bit of _state that no state uses.
    private const int ClusterJobBit = 0x40;

    private Attempt _attempt;
    private byte _state;
    private long _urgencyOrDeadline;
    private long _readyOrBegan;

    internal ActivityState State
    {
        readonly get => (ActivityState)(_state & ~ClusterJobBit);
        set => _state = (byte)((_state & ClusterJobBit) | (int)value);
    }

    /// <summary>
    /// While it is open: whether it was opened as a job of its holder's cluster. The holder may return from a restart
    /// with other capabilities.
    /// </summary>
    internal bool IsClusterJob
    {
        readonly get => (_state & ClusterJobBit) != 0;
        set => _state = (byte)((int)State | (value ? ClusterJobBit : 0));
    }

    /// <summary>The current, last or next attempt.</summary>
    internal Attempt Attempt
    {
        readonly get => _attempt;
        set
        {
            _attempt = value;
            WasReady = false;
            WasLate = false;
        }
    }

    /// <summary>
    /// Whether this attempt was ever ready. It may return to waiting if an input has to be recomputed.
    /// </summary>
    internal bool WasReady;

    /// <summary>
    /// Whether this attempt's holder missed a deadline, which makes a proposal to revoke it legitimate.
    /// </summary>
    internal bool WasLate;

    /// <summary>Whether losing one more agent would quarantine it; see <see cref="PoisonTaskTracker"/>.</summary>
    internal bool IsSuspect;

    /// <summary>The number of attempts that failed through the activity's own fault.</summary>
    internal ushort Tries;

    /// <summary>The number of attempts that were released or lost.</summary>
    internal ushort Releases;

    /// <summary>
    /// How long its retry policy, or a wait for the holder of an input, holds it back after it becomes ready.
    /// </summary>
    internal int DelayMillis;

    /// <summary>While it is created: how many of its parents are not completed.</summary>
    internal int OpenParents;

    /// <summary>The member that it is assigned to, or was when it ended.</summary>
    internal MemberKey Holder;

    /// <summary>Its outputs, once it has completed.</summary>
    internal OutputManifest? Outputs;

    /// <summary>When it last became ready, in broker time.</summary>
    internal long ReadyMicros;

    /// <summary>
    /// When it started, in broker time: the time of its first report, or else its end minus its run time.
    /// </summary>
    internal long BeganMicros;

    /// <summary>While it is completed, from protocol 10: how long it ran.</summary>
    internal int RunMillis
    {
        readonly get => DelayMillis;
        set => DelayMillis = value;
    }

    /// <summary>While it is ready: its urgency under this agent's policy.</summary>
    internal long Urgency
    {
        readonly get => _urgencyOrDeadline;
        set => _urgencyOrDeadline = value;
    }

    /// <summary>While it is open: the deadline for its holder's next report, in the log's working time.</summary>
    internal long DeadlineMicros
    {
        readonly get => _urgencyOrDeadline;
        set => _urgencyOrDeadline = value;
    }

    /// <summary>While it is ready: the sequence number of the entry that made it ready.</summary>
    internal ulong ReadySequence
    {
        readonly get => (ulong)_readyOrBegan;
        set => _readyOrBegan = (long)value;
    }

    /// <summary>While it is open and has been reported: its start, in the log's working time.</summary>
    internal long BeganWorkMicros
    {
        readonly get => _readyOrBegan;
        set => _readyOrBegan = value;
    }

    /// <summary>
    /// When agents may bid for it, in broker time. The first requeue is immediate and later ones back off
    /// exponentially, because the cause seldom clears at once.
    /// </summary>
    internal readonly long BackoffEndMicros => ReadyMicros + Math.Max(
        DelayMillis * 1000L,
        Releases < 2 ? 0 : Math.Min(MaxBackoffMicros, FirstBackoffMicros << Math.Min(Releases - 2, MaxDoublings)));

    /// <summary>The remaining backoff, in microseconds.</summary>
    internal readonly long RemainingBackoffMicros(long brokerMicros) => Math.Max(0, BackoffEndMicros - brokerMicros);
}
