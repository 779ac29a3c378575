namespace Swarm.Simulation;

/// <summary>A run violated an invariant. The message includes the command that replays it.</summary>
/// <param name="seed">The seed of the run.</param>
/// <param name="words">The other flags that reproduce the run.</param>
/// <param name="what">The violation.</param>
public sealed class SimulationException(ulong seed, string words, string what) : Exception(
    $"seed {seed}: {what} "
    + $"(replay: dotnet run -c Release --project tests/Swarm.Simulation -- --seed {seed}{words} --trace)");
