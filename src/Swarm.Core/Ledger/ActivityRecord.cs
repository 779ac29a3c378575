using Swarm.Core.Membership;

namespace Swarm.Core.Ledger;

/// <summary>Where one activity stands. What its author said is in the graph; this is only what changes.</summary>
/// <remarks>
/// Every agent keeps one for each activity of the swarm, so it is packed: what is of use only while the activity is
/// ready shares its place with what is of use only while an attempt is open.
/// </remarks>
internal struct ActivityRecord
{
    // Altogether nearly a minute until it has been handed back too often: what is out of reach may be back by then.
    private const long FirstRestMicros = 500_000;
    private const long LongestRestMicros = 16_000_000;
    private const int MostDoublings = 5;

    private Attempt _attempt;
    private byte _state;
    private long _urgencyOrDeadline;
    private long _readyOrBegan;

    /// <summary>Where it stands.</summary>
    internal ActivityState State
    {
        readonly get => (ActivityState)_state;
        set => _state = (byte)value;
    }

    /// <summary>The attempt that is, was or will next be open.</summary>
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

    /// <summary>Whether this attempt became ready: it may wait again if an input has to be made anew.</summary>
    internal bool WasReady;

    /// <summary>
    /// Whether the holder of this attempt was heard of too late: a proposal to take it back was no lie.
    /// </summary>
    internal bool WasLate;

    /// <summary>Whether so many agents were lost with it that the next one would be the last: see the loss book.
    /// </summary>
    internal bool IsSuspect;

    /// <summary>How many attempts failed by a fault of the activity's own.</summary>
    internal ushort Tries;

    /// <summary>How many attempts were handed back or lost.</summary>
    internal ushort Releases;

    /// <summary>How long its retry policy holds it back after it becomes ready, until it is assigned.</summary>
    internal int DelayMillis;

    /// <summary>While it is created: how many of its parents are not completed.</summary>
    internal int OpenParents;

    /// <summary>Who holds it, or held it when it ended.</summary>
    internal MemberKey Holder;

    /// <summary>What it left behind, once it is completed.</summary>
    internal OutputManifest? Outputs;

    /// <summary>When it last became ready, by the broker's clock.</summary>
    internal long ReadyMicros;

    /// <summary>When it began, by the broker's clock: reported running, else ended less what it ran.</summary>
    internal long BeganMicros;

    /// <summary>While it is ready: how much it should go before others, as this agent's policy said.</summary>
    internal long Urgency
    {
        readonly get => _urgencyOrDeadline;
        set => _urgencyOrDeadline = value;
    }

    /// <summary>While it is open: by when its holder has to be heard of it again, by the log's working time.</summary>
    internal long DeadlineMicros
    {
        readonly get => _urgencyOrDeadline;
        set => _urgencyOrDeadline = value;
    }

    /// <summary>While it is ready: the sequence of the entry by which it became so.</summary>
    internal ulong ReadySequence
    {
        readonly get => (ulong)_readyOrBegan;
        set => _readyOrBegan = (long)value;
    }

    /// <summary>While it is open and was reported: when it began, by the log's working time.</summary>
    internal long BeganWorkMicros
    {
        readonly get => _readyOrBegan;
        set => _readyOrBegan = value;
    }

    /// <summary>
    /// From when on agents bid for it, by the broker's clock. The first time it is tried again at once, then ever
    /// later: what it was handed back for is seldom mended in a moment.
    /// </summary>
    internal readonly long RestedMicros => ReadyMicros + Math.Max(
        DelayMillis * 1000L,
        Releases < 2 ? 0 : Math.Min(LongestRestMicros, FirstRestMicros << Math.Min(Releases - 2, MostDoublings)));

    /// <summary>For how much longer nobody bids for it, in microseconds.</summary>
    internal readonly long RestMicros(long brokerMicros) => Math.Max(0, RestedMicros - brokerMicros);
}
