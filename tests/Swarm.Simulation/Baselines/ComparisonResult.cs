namespace Swarm.Simulation.Baselines;

/// <summary>The results of one system under one fault, over all seeds.</summary>
/// <param name="Harm">The name of the fault.</param>
/// <param name="Contender">The system.</param>
/// <param name="Activities">The number of activities.</param>
/// <param name="Lost">How many never completed.</param>
/// <param name="Twice">How many completed more than once.</param>
/// <param name="SelectionMillis">From ready to assigned with free capacity, in milliseconds.</param>
/// <param name="IdleSeconds">
/// Per seed, the mean idle time of a surviving core until the last activity ended, when work exceeded capacity at the
/// start.
/// </param>
public sealed record ComparisonResult(
    string Harm,
    Contender Contender,
    int Activities,
    int Lost,
    int Twice,
    IReadOnlyList<double> SelectionMillis,
    IReadOnlyList<double> IdleSeconds);
