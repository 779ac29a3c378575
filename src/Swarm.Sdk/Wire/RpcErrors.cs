using Grpc.Core;
using Swarm.Protocol;

namespace Swarm.Sdk.Wire;

/// <summary>Translates gRPC failures to actionable <see cref="SwarmException"/>s.</summary>
internal static class RpcErrors
{
    // .NET reports it as the HTTP/2 error PROTOCOL_ERROR.
    private const long UnansweredPing = 1;

    /// <summary>Whether the call may succeed with another agent, or with this one later.</summary>
    internal static bool IsUnreachable(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded
        && (WireProtocol.CodeOf(failure.Trailers.GetValue(WireProtocol.CodeTrailer)) == ErrorCode.None
            || IsStarting(failure));

    /// <summary>Whether the agent has not replayed the log yet.</summary>
    internal static bool IsStarting(RpcException failure) =>
        failure.Trailers.Get(WireProtocol.StartingTrailer) is not null;

    /// <summary>Recovers the agent's error from the call's status and trailers.</summary>
    internal static SwarmException Of(RpcException failure, string agent)
    {
        ErrorCode code = WireProtocol.CodeOf(failure.Trailers.GetValue(WireProtocol.CodeTrailer));
        return code != ErrorCode.None ? new SwarmException(code, failure.Status.Detail, failure)
            : IsUnreachable(failure) ? Unreachable(agent, failure)
            : new SwarmException(
                CodeOf(failure.StatusCode), $"{agent} returned an error: {failure.Status.Detail}", failure);
    }

    /// <summary>The error for an unreachable agent.</summary>
    internal static SwarmException Unreachable(string agent, RpcException? failure)
    {
        if (failure is CutOffException)
        {
            return new SwarmException(
                ErrorCode.PeerUnreachable,
                "The agent in use was cut off from the log. Repeat the command, which then uses another.",
                failure);
        }

        if (failure is not null && IsSilent(failure))
        {
            return new SwarmException(
                ErrorCode.PeerUnreachable,
                $"No agent answers at {agent} in time, although the connection was accepted. The agent may be "
                + "overloaded, cut off or suspended. Try again, or on its host resume it with 'kill -CONT PID' or end "
                + "it with 'swarm agent stop NAME --now'.",
                failure);
        }

        // For a Unix socket, the system's detail adds nothing.
        string why = failure?.Status.Detail is { } detail && !detail.Contains(" unix:", StringComparison.Ordinal)
            ? $" ({detail.TrimEnd('.')})" : "";
        string[] here = [.. AgentLocator.Default.Local().Select(one => $"'{one.Text}'")];
        return new SwarmException(
            ErrorCode.PeerUnreachable,
            $"No agent answers at {agent}{why}. "
            + (here.Length > 0 ? $"Running here: {string.Join(", ", here)}. " : "")
            + (AgentLocator.Default.DescribeElsewhere(agent)
                ?? AgentLocator.Default.DescribeStarting(here.Length > 0 ? agent : null)
                ?? "Start one with 'swarm agent start', or name another with --agent or SWARM_AGENT."),
            failure);
    }

    private static bool IsSilent(RpcException failure) => failure.StatusCode == StatusCode.DeadlineExceeded
        || failure.Status.DebugException?.GetBaseException() is HttpProtocolException { ErrorCode: UnansweredPing };

    private static ErrorCode CodeOf(StatusCode status) => status switch
    {
        StatusCode.NotFound => ErrorCode.UnknownCampaign,
        StatusCode.AlreadyExists => ErrorCode.CampaignConflict,
        StatusCode.InvalidArgument => ErrorCode.BadReference,
        StatusCode.ResourceExhausted => ErrorCode.CampaignTooLarge,
        _ => ErrorCode.PeerRefused,
    };
}
