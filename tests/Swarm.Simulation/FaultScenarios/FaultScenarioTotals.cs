using Swarm.Simulation.Checkers;
using Swarm.Simulation.Faults;
using Swarm.Simulation.World;

namespace Swarm.Simulation.FaultScenarios;

/// <summary>The totals over the seeds of a scenario.</summary>
internal sealed class FaultScenarioTotals
{
    private readonly List<long> _selection = [];
    private readonly List<long> _detection = [];
    private readonly List<long> _ends = [];
    private readonly List<double> _shares = [];
    private readonly List<double> _fairness = [];

    internal int Runs { get; private set; }

    internal int Complete { get; private set; }

    internal int Lost { get; private set; }

    internal List<string> Violations { get; } = [];

    internal int Equivocators { get; private set; }

    internal int Identified { get; private set; }

    internal long Decisions { get; private set; }

    internal long Messages { get; private set; }

    internal long Activities { get; private set; }

    internal long Entries { get; private set; }

    /// <summary>Runs one seed and adds it.</summary>
    internal void Run(FaultScenario scenario, ulong seed, Action<string>? trace = null)
    {
        Simulator run = new(seed, scenario.OptionsFor(seed) with { Trace = trace, TracesMessages = trace is not null });
        Runs++;
        try
        {
            run.Run();
            Add(run, scenario);
        }
        catch (SimulationException violation)
        {
            Violations.Add(violation.Message);
        }
    }

    /// <summary>Writes the metrics.</summary>
    internal void Write(FaultScenario scenario, Action<string, double, string> write)
    {
        string name = $"disasters.{scenario.Name}";
        write($"{name}.runs", Runs, "runs");
        write($"{name}.rules_broken", Violations.Count, "runs");
        write($"{name}.complete_percent", 100.0 * Complete / Runs, "% of the runs");
        write($"{name}.activities_lost", Lost, "activities");
        write($"{name}.messages_per_activity", (double)Messages / Math.Max(1, Activities), "bids, proposals, votes");
        write($"{name}.entries_per_run", (double)Entries / Runs, "log entries");
        write($"{name}.decisions_per_run", (double)Decisions / Runs, "decisions");
        WriteTimes($"{name}.selection", _selection, write);
        WriteTimes($"{name}.end", _ends, write);
        WriteTimes($"{name}.cut_after", _detection, write);
        if (Equivocators > 0)
        {
            write($"{name}.named_percent", 100.0 * Identified / Equivocators, "% of equivocators");
        }

        if (_shares.Count > 0)
        {
            write($"{name}.share_of_attempts", _shares.Average(), "of all attempts");
            write($"{name}.jain", _fairness.Average(), "over the others");
        }
    }

    private static void WriteTimes(string name, List<long> micros, Action<string, double, string> write)
    {
        if (micros.Count > 0)
        {
            micros.Sort();
            write($"{name}_p50_ms", micros[(micros.Count - 1) / 2] / 1000.0, "ms");
            write($"{name}_p95_ms", micros[(micros.Count - 1) * 95 / 100] / 1000.0, "ms");
            write($"{name}_max_ms", micros[^1] / 1000.0, "ms");
        }
    }

    private void Add(Simulator run, FaultScenario scenario)
    {
        SimWorld world = run.World;
        TimingRecorder times = world.Monitor.Times;
        Complete += run.Completed == run.Campaigns ? 1 : 0;
        Lost += run.Activities - world.Monitor.Completed;
        Messages += world.Network.AgreementMessages;
        Decisions += run.Decisions;
        Activities += run.Activities;
        Entries += run.Entries;
        _selection.AddRange(times.SelectionMicros);
        _ends.Add(run.ElapsedMicros - scenario.Bag.AtMicros);
        foreach (Fault fault in run.Plan.Faults)
        {
            foreach (SimAgent agent in fault.Killed(world))
            {
                _detection.AddRange(times.Cuts.Where(cut => cut.Agent == agent.Id && cut.AtMicros >= fault.AtMicros)
                    .Select(cut => cut.AtMicros - fault.AtMicros).Take(1));
            }
        }

        foreach (SimAgent equivocator in world.Agents.Where(agent => agent.Equivocations > 0))
        {
            Equivocators++;
            Identified += times.Banned.Exists(barred => barred.Agent == equivocator.Id) ? 1 : 0;
        }

        SimAgent[] faulty =
            [.. world.Agents.Where(
                agent => agent.ForcedOutcomes.Count > 0 || agent.HadForcedOutcomes || agent.IsByzantine)];
        double all = world.Agents.Sum(agent => agent.Runs);
        _shares.Add(faulty.Sum(agent => agent.Runs) / Math.Max(1, all));
        double[] runs = [.. world.Agents.Except(faulty).Select(agent => (double)agent.Runs)];
        double squares = runs.Sum(value => value * value) * runs.Length;
        _fairness.Add(squares == 0 ? 1 : runs.Sum() * runs.Sum() / squares);
    }
}
