namespace Swarm.Sdk.Views;

/// <summary>Where the swarm's log is stored.</summary>
/// <param name="Copies">The single broker's host or the replicas; for an external cluster, its servers.</param>
/// <param name="IsExternal">Whether the operator runs the broker.</param>
/// <param name="IsAvailable">Whether the log has a leader that answers.</param>
/// <param name="LastSequence">The sequence of its last entry.</param>
/// <param name="SizeBytes">The size of one copy.</param>
internal sealed record PoolStatus(
    IReadOnlyList<PoolStatus.Copy> Copies, bool IsExternal, bool IsAvailable, long LastSequence, long SizeBytes)
{
    /// <summary>The results of the health checks of the log.</summary>
    internal IReadOnlyList<HealthReport.Finding> Findings { get; init; } = [];

    /// <summary>The latest request for other replicas, unless it was carried out.</summary>
    internal Change? Pending { get; init; }

    /// <summary>The servers that agents have offered for <see cref="Pending"/>.</summary>
    internal IReadOnlyList<Copy> Offers { get; init; } = [];

    /// <summary>The sequence of its first entry, which is above 1 once it has been trimmed.</summary>
    internal long FirstSequence { get; init; }

    /// <summary>The newest stable checkpoint, or null.</summary>
    internal StableCheckpoint? Checkpoint { get; init; }

    /// <summary>Whether the log is on agents' replicas.</summary>
    internal bool IsReplicated { get; init; }

    /// <summary>Whether the swarm has an operator's CA, so that replicas need issuer grants from it.</summary>
    internal bool HasOperatorCa { get; init; }

    /// <summary>Whether the log is replicated as soon as three trusted hosts are members.</summary>
    internal bool IsAutomatic { get; init; }

    /// <summary>Until then, the trusted members that the broker's host has found.</summary>
    internal IReadOnlyList<string> Trusted { get; init; } = [];

    /// <summary>Until then, the member that keeps a backup; empty if there is none.</summary>
    internal string Standby { get; init; } = "";

    /// <summary>One server. Its role is "single", "leader", "follower", "offline" or "unknown".</summary>
    internal sealed record Copy(string Agent, string Role, long Lag, string Address, int RoutePort, string Version)
    {
        internal IssuerGrantRequest? IssuerGrant { get; init; }
    }

    /// <summary>A certificate signing request, and the signature of its agent with that agent's certificates.</summary>
    internal sealed record IssuerGrantRequest(
        byte[] Request, IReadOnlyList<ReadOnlyMemory<byte>> Certificates, ReadOnlyMemory<byte> Signature);

    /// <summary>The wanted replicas, those that have not answered yet, and why the change failed, if it did.</summary>
    internal sealed record Change(long Id, IReadOnlyList<string> Agents, IReadOnlyList<string> Silent, string Problem);

    /// <summary>
    /// A checkpoint that a quorum has signed, with the sequence and time of the last entry that it covers.
    /// </summary>
    internal sealed record StableCheckpoint(long Sequence, DateTimeOffset Time, Digest Digest);
}
