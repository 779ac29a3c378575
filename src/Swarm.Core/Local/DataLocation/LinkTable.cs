using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Local.DataLocation;

/// <summary>How fast data comes from each agent, and how fast it leaves this one, by recent transfers.</summary>
internal sealed class LinkTable(long unknownBytesPerSecond)
{
    /// <summary>
    /// A sample is forgotten after this time. Otherwise a link that once was slow is never tried again.
    /// </summary>
    internal const long MaxAgeMicros = 600_000_000;

    private const long ExpiryStepMicros = 1_000_000;

    // Twelve days: as good as never, and sums of such times cannot overflow.
    private const long MaxMicros = 1L << 40;

    private readonly Dictionary<AgentId, LinkEstimate> _from = [];
    private readonly Dictionary<AgentId, IReadOnlyList<AgentId>> _forwarders = [];
    private readonly LinkEstimate _own = new();
    private long? _slowest;
    private Instant _now;

    /// <summary>Adds a transfer to or from this agent.</summary>
    internal void Add(AgentInput.TransferMeasured transfer, AgentId self)
    {
        if (transfer.Micros <= 0)
        {
            return;
        }

        if (transfer.Holder == self)
        {
            _own.Add(transfer.Bytes, transfer.Micros, _now);
            return;
        }

        if (!_from.TryGetValue(transfer.Holder, out LinkEstimate? link))
        {
            _from[transfer.Holder] = link = new LinkEstimate();
        }

        link.Add(transfer.Bytes, transfer.Micros, _now);
        _slowest = null;
    }

    /// <summary>Records the forwarders to an agent, and forgets what was measured on another path.</summary>
    internal void OnPath(AgentId holder, IReadOnlyList<AgentId> via)
    {
        _forwarders.Remove(holder, out IReadOnlyList<AgentId>? before);
        if (via.Count > 0)
        {
            _forwarders[holder] = via;
        }

        if (!via.SequenceEqual(before ?? []))
        {
            _from.Remove(holder);
            _slowest = null;
        }
    }

    /// <summary>Whether data from an agent passes through other members.</summary>
    internal bool IsRelayed(AgentId holder) => _forwarders.ContainsKey(holder);

    /// <summary>Advances the time and forgets old samples.</summary>
    internal void Expire(Instant now)
    {
        if (now.Since(_now) < ExpiryStepMicros)
        {
            return;
        }

        _now = now;
        _slowest = null;
        Instant oldest = now.Plus(-MaxAgeMicros);
        _own.ForgetBefore(oldest);
        foreach ((AgentId holder, LinkEstimate link) in _from)
        {
            link.ForgetBefore(oldest);
            if (link.IsEmpty)
            {
                _from.Remove(holder);
            }
        }
    }

    /// <summary>How long one transfer from an agent takes, in microseconds.</summary>
    internal long MicrosFor(AgentId holder, long bytes) => LatencyMicros(holder) + FlowMicros(holder, bytes);

    /// <summary>The fixed time of a transfer from an agent, in microseconds.</summary>
    internal long LatencyMicros(AgentId holder) =>
        Math.Min(MaxMicros, _from.GetValueOrDefault(holder)?.LatencyMicros ?? 0);

    /// <summary>The time that grows with the size, in microseconds.</summary>
    /// <param name="holder">The sender.</param>
    /// <param name="bytes">The size.</param>
    /// <param name="isOptimistic">Whether to ignore an inconclusive rate that is below the default.</param>
    internal long FlowMicros(AgentId holder, long bytes, bool isOptimistic = false)
    {
        LinkEstimate? link = _from.GetValueOrDefault(holder);
        long assumed = AssumedRate(holder);
        long rate = link?.BytesPerSecond ?? assumed;
        return MicrosAt(isOptimistic && link is not { IsConclusive: true } ? Math.Max(rate, assumed) : rate, bytes);
    }

    /// <summary>How long some bytes take from here to others, in microseconds; 0 when that is not known.</summary>
    internal long MicrosFromHere(long bytes) => _own.BytesPerSecond is { } rate ? MicrosAt(rate, bytes) : 0;

    /// <summary>How long some bytes take over the slowest link that was measured, in microseconds.</summary>
    internal long MicrosAtWorst(long bytes)
    {
        _slowest ??= _from.Values.Min(link => link.BytesPerSecond) ?? long.MaxValue;
        return MicrosAt(Math.Min(_slowest.Value, unknownBytesPerSecond), bytes);
    }

    // Relayed bytes cross one more link for each forwarder, and come no faster than the nearest forwarder's own.
    private long AssumedRate(AgentId holder) =>
        !_forwarders.TryGetValue(holder, out IReadOnlyList<AgentId>? via) ? unknownBytesPerSecond : Math.Min(
            unknownBytesPerSecond / (1 + via.Count),
            _from.GetValueOrDefault(via[0]) is { IsConclusive: true, BytesPerSecond: { } rate } ? rate : long.MaxValue);

    private static long MicrosAt(long bytesPerSecond, long bytes) =>
        (long)Math.Clamp(bytes * 1e6 / Math.Max(1, bytesPerSecond), 0, MaxMicros);
}
