using Swarm.Simulation.FaultScenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Proposers;

/// <summary>A workload on which proposer rotation is checked and measured.</summary>
/// <param name="FaultScenario">The swarm, its work and its faults.</param>
/// <param name="Check">Describes what is wrong with a run under protocol 7, or returns null.</param>
internal sealed record ProposerCase(FaultScenario FaultScenario, Func<ProposerFigures, string?> Check)
{
    /// <summary>Fixed agents and campaigns instead of the scenario's bag; may be null.</summary>
    internal Scenarios.Scenario? Scenario { get; init; }

    /// <summary>Runs it under all checkers.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    internal ProposerFigures Run(ulong seed, int protocol)
    {
        Simulator run = new(seed, FaultScenario.OptionsFor(seed) with { Protocol = protocol, Scenario = Scenario });
        run.Run();
        SimWorld world = run.World;
        SimAgent? byzantine = world.Agents.FirstOrDefault(agent => agent.IsByzantine);
        double runs = world.Agents.Sum(agent => agent.Runs);
        return new ProposerFigures(
            (byzantine?.Runs ?? world.Agents.Max(agent => agent.Runs)) / runs,
            world.Monitor.ReportedProposers.Count > 0,
            world.Monitor.Times.SelectionMicros,
            (double)world.Network.AgreementMessages / run.Activities,
            run.RoundTimeouts);
    }
}
