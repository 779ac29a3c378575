namespace Swarm.Faults;

/// <summary>The result of one test with one seed.</summary>
/// <param name="Test">The test name.</param>
/// <param name="Seed">The seed.</param>
/// <param name="Build">The build under test.</param>
/// <param name="Held">Whether all assertions held.</param>
/// <param name="Seconds">The duration.</param>
/// <param name="Why">The failure; empty if it passed.</param>
/// <param name="Figures">The measurements.</param>
internal sealed record Verdict(
    string Test,
    int Seed,
    string Build,
    bool Held,
    double Seconds,
    string Why,
    IReadOnlyDictionary<string, double> Figures);
