namespace Swarm.Agent.Peers.Routing;

/// <summary>How this agent reaches a member or the log now.</summary>
/// <param name="Target">The member's name, or <see cref="RouteTable.LogName"/>.</param>
/// <param name="Kind">The kind of path; null if there is none.</param>
/// <param name="Via">The forwarders, nearest first.</param>
/// <param name="RoundTrip">The measured round trip.</param>
/// <param name="Age">How long this path has been in use, or how long there has been none.</param>
/// <param name="WasDirect">Whether this process ever had a direct path.</param>
/// <param name="DirectFailure">Why the last direct attempt failed; empty on a direct path or before one has.</param>
/// <param name="SentBytes">What this process has sent on its own connections to the target.</param>
/// <param name="ReceivedBytes">What it has received on them.</param>
internal sealed record PathReport(
    string Target,
    PathKind? Kind,
    IReadOnlyList<string> Via,
    TimeSpan RoundTrip,
    TimeSpan Age,
    bool WasDirect,
    string DirectFailure,
    long SentBytes,
    long ReceivedBytes);
