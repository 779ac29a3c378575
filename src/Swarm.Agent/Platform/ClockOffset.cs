namespace Swarm.Agent.Platform;

/// <summary>Compares this host's clock with the time in another host's reply.</summary>
internal static class ClockOffset
{
    internal const string Remedy = "run a time service such as chrony";

    internal static long NowMicros(TimeProvider time) => MicrosOf(time.GetUtcNow());

    /// <summary>The least by which the other clock is ahead, or if negative behind; null if it told no time.</summary>
    /// <param name="reportedMicros">The time in the reply.</param>
    /// <param name="sent">This host's time before the request.</param>
    /// <param name="received">Its time after the reply.</param>
    internal static TimeSpan? Of(long reportedMicros, DateTimeOffset sent, DateTimeOffset received) =>
        reportedMicros <= 0 || reportedMicros > MicrosOf(DateTimeOffset.MaxValue) || received < sent ? null
        : TimeSpan.FromMicroseconds(reportedMicros - Math.Clamp(reportedMicros, MicrosOf(sent), MicrosOf(received)));

    /// <summary>Says how one clock relates to another, such as "10 minutes behind".</summary>
    internal static string Describe(TimeSpan ahead) => ahead.Duration() switch
    {
        { TotalDays: >= 2 and var days } => $"{days:0} days",
        { TotalHours: >= 2 and var hours } => $"{hours:0} hours",
        { TotalMinutes: >= 2 and var minutes } => $"{minutes:0} minutes",
        var span => $"{span.TotalSeconds:0} seconds",
    } + (ahead > TimeSpan.Zero ? " ahead of" : " behind");

    private static long MicrosOf(DateTimeOffset time) =>
        (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
