namespace Swarm.Agent.Peers.Routing;

/// <summary>What the pings of a link, or of the connection to the log, say about its path.</summary>
/// <param name="RoundTrip">The shortest recent round trip.</param>
/// <param name="Stall">How long an answer has been overdue by the fault of the network; zero if none is.</param>
/// <param name="IsLossy">Whether the path loses packets.</param>
internal sealed record PathHealth(TimeSpan RoundTrip, TimeSpan Stall = default, bool IsLossy = false)
{
    /// <summary>The cost of an unreliable path, which is above the round trip of any sound one.</summary>
    internal static readonly TimeSpan Penalty = TimeSpan.FromSeconds(1);

    /// <summary>The round trips that opening a connection takes.</summary>
    internal const int TripsToOpen = 4;

    internal bool IsStalled => Stall > TimeSpan.Zero;

    /// <summary>What this path adds to a longer one.</summary>
    internal TimeSpan Cost => RoundTrip + Stall + (IsLossy ? Penalty : TimeSpan.Zero);
}
