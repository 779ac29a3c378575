using Grpc.Core;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Ends a call to an agent that is cut off from the log while another is not. Callers treat it as a lost connection.
/// </summary>
internal sealed class CutOffException()
    : RpcException(new Status(StatusCode.Unavailable, "the agent is cut off from the log"));
