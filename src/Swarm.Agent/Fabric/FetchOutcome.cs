namespace Swarm.Agent.Fabric;

/// <summary>How fetching content ended.</summary>
/// <param name="Code"><see cref="ErrorCode.None"/> when it is here now.</param>
/// <param name="Digest">Its digest, when it is here.</param>
/// <param name="Bytes">Its length, if a holder offered it.</param>
/// <param name="Why">Why it is not here.</param>
internal sealed record FetchOutcome(ErrorCode Code, Digest Digest, long Bytes, string Why)
{
    /// <summary>Whether the content is here.</summary>
    internal bool IsHere => Code == ErrorCode.None;

    /// <summary>Whether the agent at whose place it should be is here, and says that there is nothing.</summary>
    internal bool IsDenied { get; init; }

    /// <summary>Whether it may be executed where it came from.</summary>
    internal bool Executable { get; init; }

    /// <summary>How much moved for it: nothing if it was cached.</summary>
    internal MovedBytes Moved { get; init; } = new();
}
