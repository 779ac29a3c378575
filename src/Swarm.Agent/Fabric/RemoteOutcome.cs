namespace Swarm.Agent.Fabric;

/// <summary>How fetching from a place outside the swarm ended.</summary>
/// <param name="Code"><see cref="ErrorCode.None"/> when all of it is in the store now.</param>
/// <param name="Files">Its files, when it is here; the path of a single one is empty.</param>
/// <param name="Bytes">How much travelled for it.</param>
/// <param name="Why">Why it is not here.</param>
internal sealed record RemoteOutcome(ErrorCode Code, IReadOnlyList<OutputFile> Files, long Bytes, string Why)
{
    /// <summary>The same bytes, for one of the attempts that share the transfer.</summary>
    internal MovedBytes Moved { get; } = new(Bytes);
}
