using Swarm.Agent.Configuration;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Programs;

/// <summary>Decides which programs get a sandbox or container although they ask for none.</summary>
internal static class RequiredIsolation
{
    /// <summary>Why an owner's programs must be isolated, as a clause; null if they need not.</summary>
    internal static string? GetReason(CampaignOwner owner, ExecutionOptions options) =>
        options.Sandbox == SandboxUse.Always ? "this agent has execution.sandbox: always"
        : owner.IsInGroup(DataOwner.Sandboxed) ? $"{owner} is in the group '{DataOwner.Sandboxed}'"
        : null;

    /// <summary>The order for a worker, which knows the agent's settings but not the owner.</summary>
    internal static RunOrder ForWorker(RunOrder order) => !order.Owner.IsInGroup(DataOwner.Sandboxed) ? order
        : order with
        {
            Adjusted = order.Spec with
            {
                Options = new Dictionary<string, string>(order.Spec.Options) { [CommonOptions.Sandbox] = "yes" },
            },
        };
}
