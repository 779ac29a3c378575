using Swarm.Core.Primitives;
using Swarm.Model.Scheduling;

namespace Swarm.Lab.Planning;

/// <summary>One run: a set-up, and the campaigns and the faults' targets that a seed draws for it.</summary>
internal sealed record RunPlan(Setup Setup, int Seed, IReadOnlyList<PlannedFault> Faults)
{
    /// <summary>How long a run waits after its last fault for the evidence and for the final view.</summary>
    internal TimeSpan SettleLimit =>
        TimeSpan.FromSeconds(15) + (2 * Setup.Agreement.DeadAfter) + Setup.Agreement.LossWait;

    /// <summary>The answers that replace calls to the model; null to call it.</summary>
    internal IReadOnlyList<ModelAnswer>? Replayed { get; init; }

    /// <summary>When the last fault begins or ends.</summary>
    internal TimeSpan LastFaultEvent =>
        Faults.Select(fault => fault.Setup.At + (fault.Setup.For ?? TimeSpan.Zero)).DefaultIfEmpty().Max();

    /// <exception cref="FormatException">A fault has too few agents left to affect.</exception>
    internal static RunPlan Draw(Setup setup, int seed)
    {
        List<PlannedFault> faults = [];
        int[]? founders =
            setup.State == StateScope.Local ? [.. setup.Agents.Select((_, agent) => setup.FounderOf(agent))] : null;
        foreach ((int index, FaultSetup fault) in setup.Faults.Index().OrderBy(one => one.Item.At))
        {
            if (!fault.IsEmpty)
            {
                Rng rng = new(((ulong)seed << 16) + 1 + (ulong)index);
                int[] targets = DrawTargets(setup, index, faults, rng);
                faults.Add(new PlannedFault(fault, targets, setup.Agents.Count) { Founders = founders });
            }
        }

        return new RunPlan(setup, seed, faults);
    }

    /// <summary>Whether a view has exactly the agents that no fault makes unreachable for good.</summary>
    internal bool IsFinalView(Func<string, bool> isMember)
    {
        HashSet<int> gone = [.. Faults.Where(fault => fault.Setup.For is null).SelectMany(fault => fault.Unreachable)];
        return Setup.Agents.Index().All(agent => isMember(agent.Item.Name) != gone.Contains(agent.Index));
    }

    internal string NameOf(int agent) => Setup.Agents[agent].Name;

    internal IReadOnlyList<Submission> DrawWorkload() => WorkloadGenerator.Draw(Setup.Workload, Seed);

    private static int[] DrawTargets(Setup setup, int index, List<PlannedFault> earlier, Rng rng)
    {
        FaultSetup fault = setup.Faults[index];

        // A fault has no effect on an agent that is dead or already has it.
        HashSet<int> taken =
        [
            .. earlier.Where(other => other.Setup.IsActiveAt(fault.At) && fault.Kind != FaultKind.KillBroker
                    && (other.Setup.Kind is FaultKind.Kill or FaultKind.Crash || other.Setup.Kind == fault.Kind)
                    && (!fault.IsOfNetwork || fault.Count is not null))
                .SelectMany(other => other.Targets),
        ];
        int[] free = [.. fault.Candidates.Where(agent => !taken.Contains(agent))];
        if (free.Length < (fault.Count ?? 1))
        {
            throw new FormatException(
                $"faults.{index} needs {fault.Count ?? 1} of its agents, but earlier faults leave {free.Length}; "
                + "choose other or fewer agents, or end an earlier fault with 'for'");
        }

        // A founder is drawn last, because it runs a broker.
        return fault.Count is { } count
            ? [.. free.OrderBy(agent => agent == setup.FounderOf(agent)).ThenBy(_ => rng.Next()).Take(count).Order()]
            : free;
    }
}
