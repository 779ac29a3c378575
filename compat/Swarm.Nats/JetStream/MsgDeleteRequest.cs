namespace Swarm.Nats.JetStream;

/// <summary>The request to delete one message.</summary>
internal sealed record MsgDeleteRequest(ulong Seq, bool NoErase);
