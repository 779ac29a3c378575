using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Services;

/// <summary>A call as its service gets it.</summary>
/// <param name="Order">The call's attempt.</param>
/// <param name="Folder">Its working directory, with its inputs.</param>
/// <param name="FirstOpen">The first call whose result the log lacks. The service forgets the earlier answers.</param>
internal sealed record ServiceRequest(RunOrder Order, string Folder, int FirstOpen)
{
    internal bool IsChange => Order.Spec.Service!.Role == ServiceRole.Change;

    /// <summary>The variables that describe it. The process keeps all others of its own.</summary>
    internal IEnumerable<KeyValuePair<string, string>> Variables =>
        Order.Spec.Environment.Where(one => one.Key.StartsWith("SWARM_", StringComparison.Ordinal));
}
