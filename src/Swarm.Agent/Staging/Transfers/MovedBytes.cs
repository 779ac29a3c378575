namespace Swarm.Agent.Staging.Transfers;

/// <summary>The bytes that one transfer moved. Of the attempts that share the transfer, only one counts them.</summary>
internal sealed class MovedBytes(long bytes = 0)
{
    private long _bytes = bytes;

    /// <summary>Adds bytes that arrived.</summary>
    internal void Add(long more) => Interlocked.Add(ref _bytes, more);

    /// <summary>The bytes for the first caller, 0 for later ones.</summary>
    internal long Claim() => Interlocked.Exchange(ref _bytes, 0);
}
