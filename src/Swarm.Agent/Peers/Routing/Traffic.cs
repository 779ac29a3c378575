namespace Swarm.Agent.Peers.Routing;

/// <summary>What a connection carries. The numbers are those of <c>HopRequest.traffic</c>.</summary>
internal enum Traffic
{
    /// <summary>A link, or the connection to the log.</summary>
    Messages = 0,

    /// <summary>gRPC calls, some of which cannot be resumed.</summary>
    Calls = 1,

    /// <summary>Downloads, which resume after a break.</summary>
    Data = 2,
}
