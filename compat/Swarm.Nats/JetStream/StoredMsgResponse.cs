namespace Swarm.Nats.JetStream;

/// <summary>The API response with a stored message, in base64.</summary>
internal sealed record StoredMsgResponse(StoredMsgResponse.Body Message)
{
    /// <summary>The message itself.</summary>
    internal sealed record Body(string Subject, ulong Seq, byte[]? Hdrs, byte[]? Data, DateTimeOffset Time);
}
