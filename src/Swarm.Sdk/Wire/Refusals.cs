using Grpc.Core;
using Swarm.Protocol;

namespace Swarm.Sdk.Wire;

/// <summary>Makes of a call that failed what people can act on.</summary>
internal static class Refusals
{
    /// <summary>Whether the call may go better with another agent, or with this one a little later.</summary>
    internal static bool IsLost(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded
        && WireProtocol.CodeOf(failure.Trailers.GetValue(WireProtocol.CodeTrailer)) == ErrorCode.None;

    /// <summary>The refusal that the agent meant.</summary>
    internal static SwarmException Of(RpcException failure, string agent)
    {
        ErrorCode code = WireProtocol.CodeOf(failure.Trailers.GetValue(WireProtocol.CodeTrailer));
        return code != ErrorCode.None ? new SwarmException(code, failure.Status.Detail, failure)
            : IsLost(failure) ? Unreachable(agent, failure)
            : new SwarmException(CodeOf(failure.StatusCode), $"{agent} says: {failure.Status.Detail}", failure);
    }

    /// <summary>Nobody answers.</summary>
    internal static SwarmException Unreachable(string agent, RpcException? failure)
    {
        // Of a socket the system only says that nobody is there.
        string why = failure?.Status.Detail is { } said && !said.Contains(" unix:", StringComparison.Ordinal)
            ? $" ({said.TrimEnd('.')})" : "";
        string[] here = [.. AgentLocator.Default.Local().Select(one => $"'{one.Text}'")];
        return new SwarmException(
            ErrorCode.PeerUnreachable,
            $"No agent answers at {agent}{why}. "
            + (here.Length > 0 ? $"Running here: {string.Join(", ", here)}. " : "")
            + "Start one with 'swarm agent start', or name another with --agent or SWARM_AGENT.",
            failure);
    }

    private static ErrorCode CodeOf(StatusCode status) => status switch
    {
        StatusCode.NotFound => ErrorCode.UnknownCampaign,
        StatusCode.AlreadyExists => ErrorCode.CampaignConflict,
        StatusCode.InvalidArgument => ErrorCode.BadReference,
        StatusCode.ResourceExhausted => ErrorCode.CampaignTooLarge,
        _ => ErrorCode.PeerRefused,
    };
}
