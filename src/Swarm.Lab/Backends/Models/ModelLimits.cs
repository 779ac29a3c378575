namespace Swarm.Lab.Backends.Models;

/// <summary>What the models of published systems cannot run.</summary>
internal static class ModelLimits
{
    // With fewer agents, the proposer never gets a commit from another one.
    private const int MinAgents = 3;

    // The authors measured up to ten. Not far above twenty, the load reports alone fill the topic.
    private const int MaxAgents = 20;

    internal static IEnumerable<string> RefusalReasonsOf(RunPlan plan, ModelSetup model)
    {
        Setup setup = plan.Setup;
        (bool Applies, string Reason)[] limits =
        [
            (setup.Agents.Count is < MinAgents or > MaxAgents,
                $"models {MinAgents} to {MaxAgents} agents; change 'agents'"),
            (setup.UsedSites.Count() > 1, "has no network between sites; put all agents at one site"),
            (setup.Rings is not null, "has no overlay; remove 'overlay'"),
            (plan.Faults.Count > 0, "models no faults; remove 'faults'"),
            (setup.Workload.Campaign is not null || setup.Workload.Shape != WorkloadShape.Bag,
                "runs only generated jobs without dependencies; write 'generator: bag' in 'workload'"),
            (setup.Workload.At.Count > 0, "has one queue for all users; remove 'workload.at'"),
            (setup.Agreement != new AgreementSetup(), "has its own rules; remove 'policy' and 'agreement'"),
            (setup.Settings.Count > 0, "runs no real agents; remove 'settings'"),
        ];
        return limits.Where(limit => limit.Applies)
            .Select(limit => $"the system {Spelling.Of(model.System)} {limit.Reason}, or use the system swarm");
    }
}
