namespace Swarm.Agent.Peers.Contracts;

/// <summary>A chunk of a task's output.</summary>
/// <param name="Content">The bytes.</param>
/// <param name="IsError">Whether they are from standard error.</param>
/// <param name="Offset">Their position in that stream; null if an older agent has not reported it.</param>
internal sealed record TaskOutputChunk(ReadOnlyMemory<byte> Content, bool IsError, ulong? Offset = null);
