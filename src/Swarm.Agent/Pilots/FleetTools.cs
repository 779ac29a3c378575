using Microsoft.Extensions.Logging;
using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Plugins;

namespace Swarm.Agent.Pilots;

/// <summary>The dependencies of a pilot fleet.</summary>
/// <param name="Host">Submits the batch jobs.</param>
/// <param name="Program">Generates the job script.</param>
/// <param name="Desk">Provides the pilots' scripts and enrolment token.</param>
internal sealed record FleetTools(IPilotHost Host, IPilotProgram Program, PilotDesk Desk)
{
    /// <summary>Runs a query on the core between two of its steps.</summary>
    internal required Func<Func<AgentCore, long>, CancellationToken, Task<long>> AskAsync { get; init; }

    /// <summary>The current time on the core's clock.</summary>
    internal required Func<Instant> Now { get; init; }

    /// <summary>The expected capabilities of a pilot.</summary>
    internal required Capabilities Expected { get; init; }

    internal required TimeProvider Time { get; init; }

    internal required ILogger Logger { get; init; }
}
