namespace Swarm.Simulation;

/// <summary>A run violated an invariant. The message includes the command that replays it.</summary>
/// <param name="seed">The seed of the run.</param>
/// <param name="flags">The other flags that reproduce the run.</param>
/// <param name="violation">The violation.</param>
public sealed class SimulationException(ulong seed, string flags, string violation) : Exception(
    $"seed {seed}: {violation} "
    + $"(replay: dotnet run -c Release --project tests/Swarm.Simulation -- --seed {seed}{flags} --trace)");
