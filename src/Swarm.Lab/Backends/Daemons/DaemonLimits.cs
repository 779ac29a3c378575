using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>What real agents cannot run.</summary>
internal static class DaemonLimits
{
    private const int MaxBundledMib = 64;
    private const int MaxOutputMib = 64;

    internal static IEnumerable<string> RefusalReasonsOf(RunPlan plan, IHosts hosts)
    {
        CampaignGraph? graph = plan.Setup.Workload.Campaign?.Graph;
        if (plan.Setup.Overlay is not null)
        {
            yield return "an overlay is built from a matrix, without agents; use the backend sim";
        }

        if (plan.Setup.Rings is not null)
        {
            yield return "real agents always search for their rings; remove 'overlay', or use the backend sim";
        }

        if (hosts.EmulatesFaults && plan.Faults.Any(fault => fault.Setup.Kind == FaultKind.Firewall))
        {
            yield return "agents cannot emulate a firewall; use the backend netns or sim, or the fault cut-link";
        }

        if (plan.Setup.Model is { } model)
        {
            yield return $"the system {Spelling.Of(model.System)} is a model without real agents; use the backend sim";
        }

        if (plan.Setup.Agreement.Protocol < AgreementSetup.MaxProtocol)
        {
            yield return "real agents use the latest protocol; remove 'agreement.protocol', or use the backend sim";
        }

        if (graph?.Files.Sum(file => file.SizeBytes) > MaxBundledMib << 20)
        {
            yield return $"the workload bundles more than {MaxBundledMib} MiB of files; let a job create or fetch them";
        }

        WorkloadSetup workload = plan.Setup.Workload;
        if (graph is null && workload.Mix.DefaultIfEmpty(workload.Job).Any(job => job.OutputBytes > MaxOutputMib << 20))
        {
            yield return $"a real job writes at most {MaxOutputMib} MiB; lower 'outputBytes', or use the backend sim";
        }

        foreach (PlannedFault fault in plan.Faults)
        {
            string? refusal = fault.Setup.Kind switch
            {
                FaultKind.Byzantine => "byzantine needs the backend sim, because the real agent has no dishonest mode",
                FaultKind.ClockDrift => "clock-drift needs the backend sim; real agents have clock-skew",
                FaultKind.FailingJobs when graph?.Activities.Any(WitnessedJob.CanWrap) == false =>
                    "failing-jobs needs shell commands or replayed jobs in the workload; use the backend sim",
                _ => null,
            };
            if (refusal is not null)
            {
                yield return refusal;
            }
        }
    }
}
