using Swarm.Agent.Staging.Reuse;
using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>What the attempts of an agent share for reuse and checkpoints.</summary>
/// <param name="Digests">Computes the digests of inputs.</param>
/// <param name="Checker">Checks earlier results.</param>
/// <param name="Peers">Lists the agents that may keep a copy of an attempt's checkpoint.</param>
internal sealed record ResumeServices(
    InputDigests Digests, ReuseChecker Checker, Func<RunOrder, CancellationToken, Task<Member[]>> Peers);
