namespace Swarm.Agent.Staging.Transfers;

/// <summary>The result of a fetch.</summary>
/// <param name="Code"><see cref="ErrorCode.None"/> on success.</param>
/// <param name="Digest">The digest, on success.</param>
/// <param name="Bytes">The length, if a holder offered it.</param>
/// <param name="Reason">The reason for a failure.</param>
internal sealed record FetchOutcome(ErrorCode Code, Digest Digest, long Bytes, string Reason)
{
    /// <summary>Whether the content is now in the local store.</summary>
    internal bool Succeeded => Code == ErrorCode.None;

    /// <summary>Whether the agent named in the reference replied that the path does not exist.</summary>
    internal bool IsDenied { get; init; }

    /// <summary>What was unavailable, if work can wait for it.</summary>
    internal Outage? Outage { get; init; }

    /// <summary>The bytes that had arrived when a holder was lost; null after any other failure.</summary>
    internal long? ReceivedBytes { get; init; }

    /// <summary>Whether the source file is executable.</summary>
    internal bool Executable { get; init; }

    /// <summary>How many files a folder's list lacks because they belong to other users.</summary>
    internal int OmittedFiles { get; init; }

    /// <summary>The bytes transferred; zero if it was cached.</summary>
    internal MovedBytes Moved { get; init; } = new();
}
