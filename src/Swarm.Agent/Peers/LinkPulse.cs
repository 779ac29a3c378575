namespace Swarm.Agent.Peers;

/// <summary>
/// Whether the other end of a link still answers. How long an answer may take follows from how long they took lately:
/// over a poor line patience breaks fewer links than it keeps dead ones.
/// </summary>
/// <param name="shortest">What every answer may take.</param>
/// <param name="longest">What none may take.</param>
/// <param name="time">The time.</param>
internal sealed class LinkPulse(TimeSpan shortest, TimeSpan longest, TimeProvider time)
{
    private const int Patience = 4;
    private const double Fading = 7.0 / 8;

    // Of a thousand links most carry nothing. That one of them is dead harms nobody until something is said.
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(5);

    // What is lost on the way is sent again after this at the earliest, by any TCP.
    private static readonly TimeSpan s_resend = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private TimeSpan _slowest;
    private long? _askedAt;
    private long _answeredAt;
    private volatile bool _hasSpoken;
    private TimeSpan _quickest = TimeSpan.MaxValue - s_resend;
    private volatile bool _areSignsHeard;

    /// <summary>How long an answer may take now.</summary>
    internal TimeSpan Limit
    {
        get
        {
            TimeSpan limit = Patience * _slowest;
            return limit < shortest ? shortest : limit > longest ? longest : limit;
        }
    }

    /// <summary>Takes note that something is said: whether it can have arrived, the next answer tells.</summary>
    internal void Speak() => _hasSpoken = true;

    /// <summary>Whether there is a reason to ask: a word, a missing answer, or that the last one is old.</summary>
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

    /// <summary>Takes note that the other end is asked; asking again while no answer came changes nothing.</summary>
    internal void Ask()
    {
        lock (_gate)
        {
            _hasSpoken = false;
            _askedAt ??= time.GetTimestamp();
        }
    }

    /// <summary>
    /// Whether signs of life arrive beside links, if not all of them: not in the beginning, and not after a prompt
    /// answer that knows of no new one. Over a poor line answers come late, and such signs are lost and not blocked.
    /// It outlives links, for those over a poor line break all the time.
    /// </summary>
    internal bool AreSignsHeard => _areSignsHeard;

    /// <summary>Takes note of an answer.</summary>
    /// <param name="isSignHeard">Whether a sign of life came beside the link since the last one.</param>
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

    /// <summary>Whether an answer is overdue. Then the next link is given more time.</summary>
    /// <param name="isLossy">Whether the line loses packets: late answers are usual there, and new links dear.</param>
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

    /// <summary>A new link begins, of which nothing was asked: it will be soon.</summary>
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
