namespace Swarm.Lab.Results;

/// <summary>The bytes that one agent's host sent to another's, with all headers.</summary>
internal sealed record LinkRecord(string From, string To, string FromSite, string ToSite, long Bytes);
