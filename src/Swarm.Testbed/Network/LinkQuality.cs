namespace Swarm.Testbed;

/// <summary>The impairment of one direction of a link.</summary>
/// <param name="Delay">The latency.</param>
/// <param name="Jitter">The variation in both directions; frames may be reordered.</param>
/// <param name="Loss">The fraction of frames dropped; 1 cuts the link.</param>
internal readonly record struct LinkQuality(TimeSpan Delay, TimeSpan Jitter, double Loss)
{
    internal static LinkQuality Clean { get; } = new(TimeSpan.Zero, TimeSpan.Zero, 0);

    internal static LinkQuality Cut { get; } = new(TimeSpan.Zero, TimeSpan.Zero, 1);

    /// <summary>Whether the receiver gets only the frames of the TCP connections that it dialed.</summary>
    internal bool IsFirewalled { get; init; }
}
