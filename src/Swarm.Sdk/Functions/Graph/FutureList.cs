namespace Swarm.Sdk.Functions.Graph;

/// <summary>An argument that is the array of the values of some futures.</summary>
internal sealed record FutureList(Future[] Futures);
