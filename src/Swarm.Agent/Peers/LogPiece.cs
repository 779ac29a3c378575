namespace Swarm.Agent.Peers;

/// <summary>A chunk of a task's output.</summary>
/// <param name="Content">The bytes.</param>
/// <param name="IsError">Whether they are from standard error.</param>
internal sealed record LogPiece(ReadOnlyMemory<byte> Content, bool IsError);
