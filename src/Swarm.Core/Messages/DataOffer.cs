namespace Swarm.Core.Messages;

/// <summary>A holder's reply to a data request.</summary>
/// <param name="Holder">The holder.</param>
/// <param name="Endpoint">Its data endpoint, as <c>host:port</c>.</param>
/// <param name="SizeBytes">The size of the content.</param>
/// <param name="Digest">The digest of the content; for a path, of its current content.</param>
/// <param name="ActiveTransfers">The number of transfers that the holder is serving.</param>
public sealed record DataOffer(AgentId Holder, string Endpoint, long SizeBytes, Digest Digest, int ActiveTransfers)
{
    /// <summary>Whether the holder's file is executable. The digest does not cover this.</summary>
    public bool Executable { get; init; }

    /// <summary>The read permissions that the holder's file denies its group and others, as in a umask.</summary>
    public int ModeMask { get; init; }

    /// <summary>Whether the holder is still hashing, so that the requester has to ask again.</summary>
    public bool IsPending { get; init; }

    /// <summary>How many files a folder's list lacks because they belong to other users than the reader.</summary>
    public int OmittedFiles { get; init; }

    /// <summary>Why the reader may not have the path, in place of an offer; empty otherwise.</summary>
    public string Refusal { get; init; } = "";
}
