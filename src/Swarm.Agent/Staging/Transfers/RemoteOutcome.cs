namespace Swarm.Agent.Staging.Transfers;

/// <summary>The result of a download from an external location.</summary>
/// <param name="Code"><see cref="ErrorCode.None"/> if all files are now in the store.</param>
/// <param name="Files">The files, on success; a single file has an empty path.</param>
/// <param name="Bytes">The bytes transferred.</param>
/// <param name="Reason">The reason for a failure.</param>
internal sealed record RemoteOutcome(ErrorCode Code, IReadOnlyList<OutputFile> Files, long Bytes, string Reason)
{
    /// <summary>What was unavailable, if work can wait for it.</summary>
    internal Outage? Outage { get; init; }

    /// <summary>What the reason says, as data.</summary>
    internal StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>The same bytes, for one of the attempts that share the transfer.</summary>
    internal MovedBytes Moved { get; } = new(Bytes);
}
