namespace Swarm.Agent.Lab;

/// <summary>Counts the chunks and datagrams that rules affected, which shows that an injected fault works.</summary>
internal sealed class LabCounters
{
    private long _lost;
    private long _cut;
    private long _delayed;

    /// <summary>The counts, by the names in control.proto.</summary>
    internal (string Reason, long Count)[] All =>
    [
        ("lost", Interlocked.Read(ref _lost)), ("cut", Interlocked.Read(ref _cut)),
        ("delayed", Interlocked.Read(ref _delayed)),
    ];

    internal void OnLost() => Interlocked.Increment(ref _lost);

    internal void OnCut() => Interlocked.Increment(ref _cut);

    internal void OnDelayed() => Interlocked.Increment(ref _delayed);
}
