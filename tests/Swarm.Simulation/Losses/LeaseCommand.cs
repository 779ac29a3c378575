using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Takes one long job through each kind of outage, and checks whether and when it starts again.</summary>
public static class LeaseCommand
{
    private const long Second = 1_000_000;
    private const int JobSeconds = 120;

    // The times are seconds since the job's start. A second start is expected within the range, or never.
    private static readonly Dictionary<string, (int At, Func<long, int, Fault> Fault, Range? Again)> s_cases = new()
    {
        ["partition"] = (70, (at, agent) => new LinkFaults.Partition(at, 20 * Second, 1 << agent, true), null),
        ["ends meanwhile"] = (100, (at, agent) => new LinkFaults.Partition(at, 60 * Second, 1 << agent, true), null),
        ["no broker"] = (70, (at, agent) => new BrokerFaults.BrokerCut(at, 40 * Second, agent), null),
        ["freeze"] = (70, (at, agent) => new AgentFaults.Pause(at, 45 * Second, agent), null),
        ["crash"] = (70, (at, agent) => new AgentFaults.Crash(at, 20 * Second, agent), null),
        ["early restart"] = (5, (at, agent) => new AgentFaults.Departure(at, 20 * Second, agent), null),
        ["pinned"] = (5, (at, agent) => new AgentFaults.Pause(at, 150 * Second, agent), null),
        ["reboot"] = (70, (at, agent) => new AgentFaults.DiskLoss(at, 20 * Second, agent), 90..95),
        ["early death"] = (5, (at, agent) => new AgentFaults.Death(at, Second, agent), 7..10),
        ["death"] = (70, (at, agent) => new AgentFaults.Death(at, Second, agent), 140..160),
        ["later views"] = (70, (at, agent) => new DeathBeforeViews(at, Second, agent), 140..160),
        ["back too late"] = (70, (at, agent) => new AgentFaults.Pause(at, 100 * Second, agent), 140..160),
        ["busy, back too late"] = (70, (at, agent) => new AgentFaults.Pause(at, 100 * Second, agent), null),
        ["busy, no lease"] = (20, (at, agent) => new LinkFaults.Partition(at, 20 * Second, 1 << agent, true), null),
        ["busy, no broker"] = (70, (at, agent) => new BrokerFaults.BrokerCut(at, 190 * Second, agent), null),
        ["busy, crash"] = (20, (at, agent) => new AgentFaults.Crash(at, 20 * Second, agent), null),
        ["busy, reboot"] = (20, (at, agent) => new AgentFaults.DiskLoss(at, 20 * Second, agent), 40..50),
        ["busy, shutdown"] = (20, (at, agent) => new Shutdown(at, Second, agent), 40..50),
        ["busy, taken"] = (70, (at, agent) => new AgentFaults.Pause(at, 220 * Second, agent), 275..285),
        ["byzantine"] = (70, (at, agent) => new LeaseHoarder(at, 150 * Second, agent), 140..160),
    };

    /// <summary>The names of the cases.</summary>
    public static IEnumerable<string> Names => s_cases.Keys;

    /// <summary>Runs a case, and says what is wrong; null if nothing is.</summary>
    public static string? ProblemOf(string name)
    {
        (int at, Func<long, int, Fault> fault, Range? again) = s_cases[name];
        int others = name.StartsWith("busy", StringComparison.Ordinal) ? 3 : 0;
        Simulator simulator = Create(name == "pinned" ? Placement.Parse("agent-2") : Placement.Anywhere, others);
        SimWorld world = simulator.World;
        List<long> starts = [];
        world.Runs.Witness = (agent, order, outcome) =>
        {
            if (order.Activity.Index > 0)
            {
                return;
            }

            if (outcome is null && starts.Count == 0)
            {
                fault(world.Clock.Now + (at * Second), agent.Index).Plan(world);
            }

            starts.AddRange(outcome is null ? [world.Clock.Now] : []);
        };
        try
        {
            simulator.Run();
        }
        catch (SimulationException violation)
        {
            return $"{name}: {violation.Message}";
        }

        long[] repeats = [.. starts.Skip(1).Select(start => (start - starts[0]) / Second)];
        bool isRight = again is not { } due ? repeats is []
            : repeats is [var one] && one >= due.Start.Value && one <= due.End.Value;
        return isRight && world.Monitor.Results == 1 + others ? null
            : $"seed 1: {name}: {world.Monitor.Results} results, and it started again at [{string.Join(' ', repeats)}]";
    }

    internal static int Run(Action<string> write)
    {
        string? problem = Names.Select(ProblemOf).FirstOrDefault(found => found is not null);
        write(problem ?? $"{s_cases.Count} outages: the job was awaited for its lease, and one result counted");
        return problem is null ? 0 : 1;
    }

    // The other jobs keep the other agents busy.
    private static Simulator Create(Placement placement, int others)
    {
        ActivitySpec job = new()
        {
            Name = "long",
            Plugin = "noop",
            Placement = placement,
            ExpectedTime = TimeSpan.FromSeconds(JobSeconds),
            TimeLimit = TimeSpan.FromSeconds(JobSeconds + 1),
        };
        TimeSpan busy = TimeSpan.FromSeconds(280);
        ActivitySpec other = job with { ExpectedTime = busy, TimeLimit = 2 * busy };
        ActivitySpec[] jobs = [job, .. Enumerable.Range(0, others).Select(i => other with { Name = $"other{i}" })];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "long", jobs, []);
        Capabilities offer = new(["noop"], [], [], Resources.OneCore, 1000);
        return new Simulator(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 0, 0, 0),
            Scenario = new Scenario("lease", [offer, offer, offer, offer], [(0, new(graph, Digest.Of([1])))]),
            Plan = FaultPlan.None,
            IsUserSteady = true,
            HasLeases = true,
        });
    }

    /// <summary>An agent dies, and during its lease another one leaves and joins.</summary>
    private sealed record DeathBeforeViews(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) =>
            new AgentFaults.Death(AtMicros, ForMicros, Agent).Plan(world);

        internal override void End(SimWorld world) =>
            new AgentFaults.Departure(AtMicros + (40 * Second), 5 * Second, (Agent + 1) % 4).Plan(world);
    }

    /// <summary>All processes of a host get SIGTERM, and its agent starts again 20 s later.</summary>
    private sealed record Shutdown(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world)
        {
            SimProcess process = world.Agents[Agent].Process!;
            (ActivityId activity, _) = process.Runs.Single();
            ActivityOutcome ended = new ActivityOutcome.Released(ErrorCode.JobLost, "it got SIGTERM")
            {
                Facts = new StatusFacts { Cause = StatusCause.HostShutDown },
            };
            process.Post(new AgentInput.Operator(OperatorCommand.Drain));
            world.Runs.End(process, process.Core.Queries.Find(activity.Campaign)!.OrderOf(activity.Index), ended);
        }

        internal override void End(SimWorld world) =>
            new AgentFaults.Departure(world.Clock.Now + 1, 20 * Second, Agent).Plan(world);
    }

    /// <summary>An agent that answers no peer, but keeps reporting its attempt and announcing a restart.</summary>
    private sealed record LeaseHoarder(long AtMicros, long ForMicros, int Agent) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world)
        {
            SimAgent agent = world.Agents[Agent];
            MemberKey self = agent.Process!.Self;
            (ActivityId activity, Attempt attempt) = agent.Process.Runs.Single();
            ActivityOutcome forged = new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);
            LogEntry[] entries =
            [
                new LogEntry.Running(self, [new RunReport(activity, attempt, ActivityState.StagingIn, "soon")]),
                new LogEntry.Leaving(self.Incarnation) { IsRestart = true },
                new LogEntry.Finished(self, [new RunResult(activity, attempt, forged)]),
            ];
            agent.IsByzantine = true;
            world.TakeDown(agent);
            for (int i = 5; i < ForMicros / Second; i++)
            {
                LogEntry entry = entries[i % entries.Length];
                world.Clock.After(i * Second, () => world.EventLog.Append(agent, entry, _ => { }));
            }
        }

        internal override void End(SimWorld world) => world.BringBack(world.Agents[Agent]);
    }
}
