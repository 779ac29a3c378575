namespace Swarm.Sdk.Views;

/// <summary>An agent as seen by another agent.</summary>
/// <param name="Agent">The agent's name.</param>
/// <param name="Incarnation">The incarnation number, which changes with each restart.</param>
/// <param name="Endpoint">The peer endpoint.</param>
/// <param name="State">member, joining, suspected, self, barred or evicted; lost or left once it is gone.</param>
/// <param name="RoundTrip">The last round-trip time; zero if none was measured.</param>
/// <param name="Silent">The time since its last message, or since it was removed.</param>
/// <param name="Plugins">Its plugins.</param>
/// <param name="Tags">Its tags.</param>
/// <param name="Aliases">Its aliases.</param>
/// <param name="Offered">The resources that it offers.</param>
/// <param name="SpeedPermille">Its relative speed; 1000 is the baseline.</param>
/// <param name="Holding">The number of activities assigned to it.</param>
public sealed record AgentEntry(
    string Agent, long Incarnation, string Endpoint, string State, TimeSpan RoundTrip, TimeSpan Silent,
    IReadOnlyList<string> Plugins, IReadOnlyList<string> Tags, IReadOnlyList<string> Aliases, Resources Offered,
    int SpeedPermille, int Holding)
{
    /// <summary>The members that monitor it for failure.</summary>
    public IReadOnlyList<string> Observers { get; init; } = [];

    /// <summary>The evidence against a barred or reported agent, or the reason for an eviction; else empty.
    /// </summary>
    public string Why { get; init; } = "";
}
