namespace Swarm.Sdk.Views;

/// <summary>One activity of a plan.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Wave">Activities of one wave may run together; waves count from 0.</param>
/// <param name="Candidates">Agents, the best first.</param>
public sealed record PlannedActivity(string Name, int Wave, IReadOnlyList<Candidate> Candidates)
{
    /// <summary>Whether a resumed campaign would reuse its earlier result.</summary>
    public ReuseForecast Forecast { get; init; }

    /// <summary>Why it would run, or on what the forecast depends; may be empty.</summary>
    public string ForecastReason { get; init; } = "";
}
