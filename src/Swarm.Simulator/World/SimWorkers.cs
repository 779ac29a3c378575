using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Simulation.World;

/// <summary>
/// Gives every agent workers, and checks what is placed on them. Unless the work is a bag, they differ, they come and
/// go, some fail every run, and agents also append stale and shrinking offers.
/// </summary>
internal sealed class SimWorkers(SimWorld world, Rng rng, int count, bool areSteady)
{
    private const long StepMicros = 500_000;
    private const long EndMicros = 40_000_000;
    private const int WideMilliCores = 3000;

    private readonly Dictionary<string, Node> _nodes = [];
    private int _named;

    /// <summary>How many runs were placed on workers.</summary>
    internal int Placed { get; private set; }

    /// <summary>Makes most activities programs, and some too wide for any agent.</summary>
    internal LogEntry.CampaignSubmitted AddTo(LogEntry.CampaignSubmitted campaign) => campaign with
    {
        Graph = campaign.Graph.With(
        [
            .. campaign.Graph.Activities.Select(spec => !areSteady && rng.Below(5) == 0 ? spec : spec with
            {
                Plugin = "shell",
                Arguments = ["true"],
                Resources = areSteady || rng.Below(6) > 0 ? spec.Resources : new Resources(WideMilliCores),
            }),
        ]),
    };

    internal void OnStarted(SimProcess process)
    {
        WorkerOffer offer = new([], new Resources(0), IsExclusive: areSteady || process.Agent.Index % 2 == 1);
        process.Post(new AgentInput.WorkersConfigured(offer));
        for (int i = 0; i < count; i++)
        {
            Add(process, isUniversal: i == 0);
        }
    }

    internal void OnRun(SimProcess process, RunOrder order)
    {
        if (order.Worker is null)
        {
            Require(order.Spec.Resources.FitsIn(process.Agent.Capabilities.Resources), "is too large for its agent");
            return;
        }

        Placed++;
        Node node = _nodes[order.Worker];
        node.Runs.RemoveAll(run => !SimRuns.IsRunning(process, run));
        node.Runs.Add(order);
        Resources used = node.Runs.Aggregate(new Resources(0), (sum, run) => sum.Plus(run.Spec.Resources));
        Require(used.FitsIn(node.Shape.Resources), $"overloads worker {order.Worker}");
        Require(node.Shape.Owner.Length == 0 && order.Spec.Plugin == "shell", $"may not run on {order.Worker}");
        if (node.IsLost)
        {
            EndRuns(node);
        }
        else if (!areSteady && !node.IsUniversal && order.Worker[^1] is '2' or '7')
        {
            int code = order.Worker[^1] == '7' ? 127 : 122;
            world.Runs.End(process, order, SimRuns.ExitWith(code, RunFigures.None.OnWorker(order.Worker)));
        }

        void Require(bool holds, string otherwise)
        {
            if (!holds)
            {
                throw world.Monitor.Violation($"{order.Activity} {otherwise}");
            }
        }
    }

    /// <summary>Replaces a worker now, and again after a while.</summary>
    internal void Step()
    {
        if (areSteady || world.Clock.Now >= EndMicros)
        {
            return;
        }

        world.Clock.After(StepMicros, Step);
        if (_nodes.Where(one => one.Value is { IsLost: false, Process.IsUp: true }).ToArray() is not [_, ..] living)
        {
            return;
        }

        (string name, Node node) = living[rng.Below(living.Length)];
        node.IsLost = true;
        node.Process.Post(new AgentInput.WorkerLeft(name));
        long delay = rng.Below(3_000_000);
        if (node.Process.Core.Queries.Protocol >= ProtocolVersion.KeptRuns && delay % 3 > 0)
        {
            OutlastLeases(name, node, delay, returns: delay % 3 == 1);
        }
        else
        {
            EndRuns(node);
            world.Clock.After(delay, () => Add(node.Process, node.IsUniversal));
        }

        if (node.Process.Self != default)
        {
            Incarnation named = new(node.Process.Self.Incarnation.Sequence - (ulong)rng.Below(2));
            WorkerOffer empty = new([], new Resources(7000), IsExclusive: false);
            world.EventLog.Append(node.Process.Agent, new LogEntry.WorkersOffered(named, empty), _ => { });
        }
    }

    private void OutlastLeases(string name, Node node, long micros, bool returns)
    {
        Report(node, new("it did not return", new StatusFacts { Cause = StatusCause.LeaseEnded, Worker = name }));
        world.Clock.After(micros + 1_000_000, () =>
        {
            if (returns)
            {
                node.IsLost = false;
                node.Process.Post(new AgentInput.WorkerJoined(name, node.Shape, 0));
                Report(node, StatusNote.None);
            }
            else
            {
                EndRuns(node);
                Add(node.Process, node.IsUniversal);
            }
        });
    }

    private static void Report(Node node, StatusNote note)
    {
        foreach (RunOrder run in node.Runs.Where(run => SimRuns.IsRunning(node.Process, run)))
        {
            node.Process.Post(new AgentInput.RunAdvanced(new(run.Activity, run.Attempt, ActivityState.Running, note)));
        }
    }

    private void EndRuns(Node node) => node.Runs.ForEach(
        run => world.Runs.End(
            node.Process,
            run,
            new ActivityOutcome.Released(ErrorCode.JobLost, $"worker {run.Worker}: it has left")
            {
                Facts = new StatusFacts { Cause = StatusCause.WorkerLost, Worker = run.Worker },
            }));

    private void Add(SimProcess process, bool isUniversal)
    {
        Resources size = areSteady ? Resources.OneCore
            : isUniversal ? new(WideMilliCores, 1L << 30) : new(1000 * (1 + (int)rng.Below(4)), rng.Below(500L << 20));
        WorkerShape shape = new("g", size) { Owner = areSteady || isUniversal || rng.Below(4) > 0 ? "" : "stranger" };
        string name = $"w{++_named}";
        _nodes[name] = new Node(process, shape, isUniversal);
        process.Post(new AgentInput.WorkerJoined(name, shape, areSteady || isUniversal ? 0 : rng.Below(60_000_000)));
    }

    /// <param name="IsUniversal">Whether it can run every activity, so that each campaign ends.</param>
    private sealed record Node(SimProcess Process, WorkerShape Shape, bool IsUniversal)
    {
        internal List<RunOrder> Runs { get; } = [];

        internal bool IsLost { get; set; }
    }
}
