namespace Swarm.Agent.Peers.Links;

/// <summary>
/// Tracks a link's pings and adapts the timeout to recent round trips, because on a poor path a short timeout breaks
/// more live links than it detects dead ones.
/// </summary>
/// <param name="minTimeout">The minimum timeout.</param>
/// <param name="maxTimeout">The maximum timeout.</param>
/// <param name="time">The clock.</param>
internal sealed class PingTracker(TimeSpan minTimeout, TimeSpan maxTimeout, TimeProvider time)
{
    private const int TimeoutFactor = 4;
    private const int RecentTrips = 8;
    private const double Decay = 7.0 / 8;

    // Most links of a large swarm are idle, and a dead idle link does no harm, so they are pinged less often.
    private static readonly TimeSpan s_idleInterval = TimeSpan.FromSeconds(5);

    // TCP's minimum retransmission timeout.
    private static readonly TimeSpan s_minRetransmit = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly Queue<TimeSpan> _recent = new();
    private int _unanswered;
    private bool _isAlone;
    private TimeSpan _slowest;
    private long? _pingSentAt;
    private long _answeredAt;
    private long? _heartbeatSentAt;
    private volatile bool _hasSent;
    private TimeSpan _quickest = TimeSpan.MaxValue - s_minRetransmit;
    private volatile bool _datagramsArrive;

    /// <summary>The current ping timeout.</summary>
    internal TimeSpan PingTimeout
    {
        get
        {
            TimeSpan limit = TimeoutFactor * _slowest;
            return limit < minTimeout ? minTimeout : limit > maxTimeout ? maxTimeout : limit;
        }
    }

    /// <summary>The shortest of the last round trips on this connection; zero before the first.</summary>
    internal TimeSpan RoundTrip
    {
        get
        {
            lock (_gate)
            {
                return _recent.DefaultIfEmpty().Min();
            }
        }
    }

    /// <summary>How long the oldest unanswered ping has waited.</summary>
    internal TimeSpan Waited
    {
        get
        {
            lock (_gate)
            {
                return _pingSentAt is { } sentAt ? time.GetElapsedTime(sentAt) : default;
            }
        }
    }

    /// <summary>The time since the last reply.</summary>
    internal TimeSpan Quiet => time.GetElapsedTime(Volatile.Read(ref _answeredAt));

    /// <summary>Records outgoing traffic, which makes a ping due.</summary>
    internal void OnSend() => _hasSent = true;

    /// <summary>Records a heartbeat that asks for an answer.</summary>
    internal void OnHeartbeat()
    {
        lock (_gate)
        {
            _heartbeatSentAt ??= time.GetTimestamp();
        }
    }

    /// <summary>Records an answer, which shows that the path works.</summary>
    internal void OnHeartbeatAnswered()
    {
        lock (_gate)
        {
            _heartbeatSentAt = null;
        }
    }

    /// <summary>Whether a ping is due. It always is if an answer is missing.</summary>
    /// <param name="routineInterval">The least time between the other pings.</param>
    internal bool IsDue(TimeSpan routineInterval = default)
    {
        lock (_gate)
        {
            return _pingSentAt is not null
                || (_heartbeatSentAt is { } sentAt && time.GetElapsedTime(sentAt) > _slowest + s_minRetransmit)
                || (Quiet >= routineInterval && (_hasSent || Quiet >= s_idleInterval));
        }
    }

    /// <summary>Records a sent ping. The timeout runs from the first unanswered one.</summary>
    internal void OnPing()
    {
        lock (_gate)
        {
            (_hasSent, _heartbeatSentAt) = (false, null);
            _isAlone = _pingSentAt is null ? _unanswered == 0 : _isAlone;
            _pingSentAt ??= time.GetTimestamp();
        }
    }

    /// <summary>Records a written frame that asks for a reply. Pings that were queued together share one.</summary>
    internal void OnAsked()
    {
        lock (_gate)
        {
            _unanswered++;
        }
    }

    /// <summary>
    /// Whether heartbeat datagrams reach the peer. False initially, and after a prompt reply that acknowledges no new
    /// datagram. A late reply indicates loss rather than blocked UDP and does not clear it. The state survives
    /// reconnects, which are frequent on a poor path.
    /// </summary>
    internal bool DatagramsArrive => _datagramsArrive;

    /// <summary>Records a ping reply.</summary>
    /// <param name="isDatagramAcknowledged">Whether the peer has received a new datagram since its last reply.</param>
    internal void OnReply(bool isDatagramAcknowledged)
    {
        lock (_gate)
        {
            _datagramsArrive |= isDatagramAcknowledged;
            _answeredAt = time.GetTimestamp();
            _unanswered = Math.Max(0, _unanswered - 1);
            if (_pingSentAt is { } sentAt)
            {
                TimeSpan roundTrip = time.GetElapsedTime(sentAt);
                _quickest = roundTrip < _quickest ? roundTrip : _quickest;
                _datagramsArrive &= isDatagramAcknowledged || roundTrip >= _quickest + s_minRetransmit;
                RecordRoundTrip(roundTrip);

                // Otherwise this may be the reply to an earlier ping.
                if (_isAlone)
                {
                    _recent.Enqueue(roundTrip);
                }

                if (_recent.Count > RecentTrips)
                {
                    _recent.Dequeue();
                }
            }
        }
    }

    /// <summary>Whether the ping has timed out. If so, the timeout grows for the next connection.</summary>
    /// <param name="isLossy">
    /// Whether the path loses packets, which makes late replies normal and reconnects expensive.
    /// </param>
    internal bool HasTimedOut(bool isLossy = false)
    {
        lock (_gate)
        {
            _slowest = isLossy && _slowest < minTimeout ? minTimeout : _slowest;
            if (_pingSentAt is not { } sentAt || time.GetElapsedTime(sentAt) <= PingTimeout)
            {
                return false;
            }

            RecordRoundTrip(PingTimeout);
            return true;
        }
    }

    /// <summary>Resets for a new connection and makes a ping due.</summary>
    internal void Reset()
    {
        lock (_gate)
        {
            _pingSentAt = null;
            _unanswered = 0;
            _recent.Clear();
            _hasSent = true;
        }
    }

    private void RecordRoundTrip(TimeSpan roundTrip)
    {
        _pingSentAt = null;
        TimeSpan faded = _slowest * Decay;
        _slowest = roundTrip > faded ? roundTrip : faded;
    }
}
