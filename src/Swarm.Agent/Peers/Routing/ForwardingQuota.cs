namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Bounds the connections that an agent forwards. Each kind of traffic has its own bound, so that downloads cannot
/// crowd out links, and one neighbour gets half of each. Thread-safe.
/// </summary>
internal sealed class ForwardingQuota
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(Traffic Traffic, AgentId Caller), int> _open = [];
    private readonly int[] _totals = new int[Enum.GetValues<Traffic>().Length];
    private long _bytes;

    internal long Bytes => Interlocked.Read(ref _bytes);

    internal int Count => _totals.Sum();

    /// <summary>Whether a bound is reached.</summary>
    internal bool IsFull
    {
        get
        {
            lock (_gate)
            {
                return _open.Keys.Any(one => !HasRoom(one.Traffic, one.Caller));
            }
        }
    }

    internal static int LimitOf(Traffic traffic) => traffic == Traffic.Messages ? 4096 : 512;

    internal void AddBytes(int count) => Interlocked.Add(ref _bytes, count);

    internal bool TryEnter(Traffic traffic, AgentId caller)
    {
        lock (_gate)
        {
            if (!HasRoom(traffic, caller))
            {
                return false;
            }

            _totals[(int)traffic]++;
            _open[(traffic, caller)] = _open.GetValueOrDefault((traffic, caller)) + 1;
            return true;
        }
    }

    internal void Leave(Traffic traffic, AgentId caller)
    {
        lock (_gate)
        {
            _totals[(int)traffic]--;
            if (--_open[(traffic, caller)] == 0)
            {
                _open.Remove((traffic, caller));
            }
        }
    }

    private bool HasRoom(Traffic traffic, AgentId caller) =>
        _totals[(int)traffic] < LimitOf(traffic) && _open.GetValueOrDefault((traffic, caller)) < LimitOf(traffic) / 2;
}
