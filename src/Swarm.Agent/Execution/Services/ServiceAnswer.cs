namespace Swarm.Agent.Execution.Services;

/// <summary>How a call of a service has ended.</summary>
/// <param name="HasFailed">Whether its method has thrown.</param>
/// <param name="Value">Its logged value, if it gave that.</param>
/// <param name="Usage">The process's CPU time during the call, and its peak memory so far.</param>
internal sealed record ServiceAnswer(bool HasFailed, byte[]? Value, ProgramUsage Usage);
