namespace Swarm.Plugins;

/// <summary>The services that movers use.</summary>
/// <param name="Processes">Starts programs.</param>
/// <param name="StallTimeout">How long a transfer may make no progress before it fails.</param>
/// <param name="Time">The clock.</param>
public sealed record MoverTools(IProcessRunner Processes, TimeSpan StallTimeout, TimeProvider Time);
