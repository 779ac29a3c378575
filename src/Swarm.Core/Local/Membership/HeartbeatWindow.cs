using System.Numerics;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// Tracks which of a member's recent heartbeats arrived, by sequence number. A slow sender or a pause of this process
/// is therefore not mistaken for message loss.
/// </summary>
internal sealed class HeartbeatWindow
{
    /// <summary>The number of heartbeats in the window, which is ten seconds' worth.</summary>
    internal const int Size = 20;

    /// <summary>
    /// The minimum number that must arrive. At 30% loss, a window falls short once in 800 times; at 80% loss, it passes
    /// once in 30.
    /// </summary>
    internal const int MinReceived = 8;

    private const int MaxShift = 64;

    private long _first;
    private long _newest;

    // Bit i is set if the heartbeat i before the newest arrived.
    private ulong _received;

    /// <summary>Whether any heartbeat arrived.</summary>
    internal bool HasAny => _first != 0;

    /// <summary>Whether too few arrived for the sender to participate.</summary>
    internal bool IsSparse =>
        _newest - _first >= Size && BitOperations.PopCount(_received & ((1UL << Size) - 1)) < MinReceived;

    /// <summary>Records a heartbeat. They may arrive in any order.</summary>
    internal void Add(long number)
    {
        if (_first == 0)
        {
            _first = _newest = number;
        }

        if (number > _newest)
        {
            _received = number - _newest < MaxShift ? _received << (int)(number - _newest) : 0;
            _newest = number;
        }

        if (_newest - number < MaxShift)
        {
            _received |= 1UL << (int)(_newest - number);
        }
    }
}
