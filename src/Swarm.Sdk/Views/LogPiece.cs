namespace Swarm.Sdk.Views;

/// <summary>A chunk of a program's output.</summary>
/// <param name="Content">The raw bytes.</param>
/// <param name="IsError">Whether the chunk is from standard error.</param>
public sealed record LogPiece(ReadOnlyMemory<byte> Content, bool IsError);
