namespace Swarm.Agent.Lines;

/// <summary>
/// How the way to another host is, from regular looks at the connections that follow each other on it. Silence alone
/// does not tell a poor line from a busy host; what had to be sent again does, for the system of a busy host confirms
/// all the same.
/// </summary>
internal sealed class LineQuality
{
    // What was counted weighs half after eleven looks.
    private const double Fading = 15.0 / 16;

    // Below this share TCP mends its losses in a round trip or two; one loss alone is no share.
    private const double LossyShare = 0.1;
    private const double LeastResent = 1.5;

    // More than pings come to: whoever is sent something large has nothing to say until it is whole.
    private const int UploadBytes = 2 * 1024;

    private TcpCounts _last;
    private TcpCounts _moved;
    private double _sent;
    private double _resent;
    private volatile bool _isLossy;

    /// <summary>Whether a tenth or more of what was sent lately had to be sent again. Any thread may ask.</summary>
    internal bool IsLossy => _isLossy;

    /// <summary>For how many looks nothing has come in, and next to nothing has gone out.</summary>
    internal int StillLooks { get; private set; }

    /// <summary>Another connection begins: it counts from zero, and the line is the same.</summary>
    internal void Begin() => (_last, _moved, StillLooks) = (default, default, 0);

    /// <summary>Takes a look; one without counts changes nothing.</summary>
    internal void Look(TcpCounts? counts)
    {
        if (counts is not { } now)
        {
            return;
        }

        _sent = (_sent * Fading) + unchecked(now.Sent - _last.Sent);
        _resent = (_resent * Fading) + unchecked(now.Resent - _last.Resent);
        _isLossy = _resent >= Math.Max(LeastResent, LossyShare * _sent);
        bool moves = now.ReceivedBytes > _moved.ReceivedBytes || now.AckedBytes - _moved.AckedBytes >= UploadBytes;
        (_moved, StillLooks) = moves ? (now, 0) : (_moved, StillLooks + 1);
        _last = now;
    }
}
