namespace Swarm.Agent.Peers;

/// <summary>
/// Tracks a link's pings and adapts the timeout to recent round trips, because on a poor path a short timeout breaks
/// more live links than it detects dead ones.
/// </summary>
/// <param name="shortest">The minimum timeout.</param>
/// <param name="longest">The maximum timeout.</param>
/// <param name="time">The clock.</param>
internal sealed class LinkPulse(TimeSpan shortest, TimeSpan longest, TimeProvider time)
{
    private const int Patience = 4;
    private const double Fading = 7.0 / 8;

    // Most links of a large swarm are idle, and a dead idle link does no harm, so they are pinged less often.
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(5);

    // TCP's minimum retransmission timeout.
    private static readonly TimeSpan s_resend = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private TimeSpan _slowest;
    private long? _askedAt;
    private long _answeredAt;
    private volatile bool _hasSpoken;
    private TimeSpan _quickest = TimeSpan.MaxValue - s_resend;
    private volatile bool _areSignsHeard;

    /// <summary>The current ping timeout.</summary>
    internal TimeSpan Limit
    {
        get
        {
            TimeSpan limit = Patience * _slowest;
            return limit < shortest ? shortest : limit > longest ? longest : limit;
        }
    }

    /// <summary>Records outgoing traffic, which makes a ping due.</summary>
    internal void Speak() => _hasSpoken = true;

    /// <summary>
    /// Whether a ping is due: traffic was sent, a reply is outstanding, or the idle interval has passed.
    /// </summary>
    internal bool IsDue
    {
        get
        {
            lock (_gate)
            {
                return _hasSpoken || _askedAt is not null || time.GetElapsedTime(_answeredAt) >= s_rest;
            }
        }
    }

    /// <summary>Records a sent ping. The timeout runs from the first unanswered one.</summary>
    internal void Ask()
    {
        lock (_gate)
        {
            _hasSpoken = false;
            _askedAt ??= time.GetTimestamp();
        }
    }

    /// <summary>
    /// Whether heartbeat datagrams reach the peer. False initially, and after a prompt reply that acknowledges no new
    /// datagram. A late reply indicates loss rather than blocked UDP and does not clear it. The state survives
    /// reconnects, which are frequent on a poor path.
    /// </summary>
    internal bool AreSignsHeard => _areSignsHeard;

    /// <summary>Records a ping reply.</summary>
    /// <param name="isSignHeard">Whether the peer has received a new datagram since its last reply.</param>
    internal void Hear(bool isSignHeard)
    {
        lock (_gate)
        {
            _areSignsHeard |= isSignHeard;
            _answeredAt = time.GetTimestamp();
            if (_askedAt is { } asked)
            {
                TimeSpan taken = time.GetElapsedTime(asked);
                _quickest = taken < _quickest ? taken : _quickest;
                _areSignsHeard &= isSignHeard || taken >= _quickest + s_resend;
                Remember(taken);
            }
        }
    }

    /// <summary>Whether the ping has timed out. If so, the timeout grows for the next connection.</summary>
    /// <param name="isLossy">
    /// Whether the path loses packets, which makes late replies normal and reconnects expensive.
    /// </param>
    internal bool IsLost(bool isLossy = false)
    {
        lock (_gate)
        {
            _slowest = isLossy && _slowest < shortest ? shortest : _slowest;
            if (_askedAt is not { } asked || time.GetElapsedTime(asked) <= Limit)
            {
                return false;
            }

            Remember(Limit);
            return true;
        }
    }

    /// <summary>Resets for a new connection and makes a ping due.</summary>
    internal void Begin()
    {
        lock (_gate)
        {
            _askedAt = null;
            _hasSpoken = true;
        }
    }

    private void Remember(TimeSpan taken)
    {
        _askedAt = null;
        TimeSpan faded = _slowest * Fading;
        _slowest = taken > faded ? taken : faded;
    }
}
