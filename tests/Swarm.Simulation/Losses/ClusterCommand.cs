using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Submits batch jobs through a login node of two cores.</summary>
public sealed class ClusterCommand
{
    private const int Jobs = Capabilities.MaxClusterJobs + 10;

    private static readonly Dictionary<string, Action> s_cases = new()
    {
        ["large-jobs"] = () => new ClusterCommand(hasCluster: true).LargeJobs(),
        ["busy-login-node"] = () => new ClusterCommand(hasCluster: true).BusyLoginNode(),
        ["free-login-node"] = () => new ClusterCommand(hasCluster: true).FreeLoginNode(),
        ["explicit-cores"] = () => new ClusterCommand(hasCluster: false).CoresLimitJobs(),
        ["older-protocol"] = () => new ClusterCommand(true, ProtocolVersion.ClusterJobs - 1).CoresLimitJobs(),
        ["raised-walltime"] = () => new ClusterCommand(hasCluster: true).RetriesGetWalltimes(10, 20, 40),
        ["older-walltime"] = () =>
            new ClusterCommand(true, ProtocolVersion.RaisedWalltimes - 1).RetriesGetWalltimes(10, 10, 10),
    };

    private readonly Simulator _simulator;

    private ClusterCommand(bool hasCluster, int protocol = ProtocolVersion.Latest)
    {
        Capabilities other = new(["noop"], [], [], new Resources(1000), 1000);
        Capabilities login = new(["noop", "slurm"], [], [], new Resources(2000), 1000)
        {
            ClusterPlugins = hasCluster ? ["slurm"] : [],
        };
        _simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("cluster", [login, other, other, other], []),
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Protocol = protocol,
        });
        World.Begin();
        _simulator.Rest(Scenario.StartMicros);
    }

    /// <summary>The names of the cases.</summary>
    public static IEnumerable<string> Cases => s_cases.Keys;

    private SimWorld World => _simulator.World;

    private SimProcess Login => World.Agents[0].Process!;

    /// <summary>Runs one case.</summary>
    /// <exception cref="SimulationException">A checker failed, or the case has another result.</exception>
    public static void Run(string name) => s_cases[name]();

    internal static int RunAll(Action<string> write) => NamedCases.RunAll(
        Cases, Run, "the batch jobs of an agent have the right limits on number, size and walltime", write);

    private void LargeJobs()
    {
        Submit("jobs", "slurm", Jobs, new Resources(64_000, 1L << 40, 4), seconds: 60);
        _simulator.Rest(12_000_000);
        ExpectQueued("jobs", Jobs - Capabilities.MaxClusterJobs, "at most 200 batch jobs");

        Submit("local", "noop", 1, new Resources(2000), seconds: 1);
        _simulator.Rest(5_000_000);
        Require(Find("local").State == ActivityState.Completed, "the jobs hold the cores of the login node");

        _simulator.Rest(150_000_000);
        Require(Find("jobs").State == ActivityState.Completed, "the last jobs get no place");
        Require(Login.Core.Queries.Used == new Resources(0), "the jobs have changed what the login node uses");
    }

    private void BusyLoginNode()
    {
        Submit("local", "noop", 3, new Resources(2000), seconds: 60);
        _simulator.Rest(3_000_000);
        Submit("jobs", "slurm", 5, Resources.OneCore, seconds: 1);
        _simulator.Rest(5_000_000);
        Require(Find("jobs").State == ActivityState.Completed, "the jobs wait for the cores of the login node");
    }

    // The log counts no cores for a run that lacks memory or GPUs, so these jobs request neither.
    private void FreeLoginNode()
    {
        Submit("jobs", "slurm", 5, new Resources(64_000), seconds: 60);
        _simulator.Rest(3_000_000);
        Submit("local", "noop", 1, new Resources(2000), seconds: 1);
        _simulator.Rest(5_000_000);
        Require(Find("local").State == ActivityState.Completed, "the log counts the jobs against the login node");
    }

    private void CoresLimitJobs()
    {
        Submit("jobs", "slurm", 5, Resources.OneCore, seconds: 60);
        _simulator.Rest(12_000_000);
        ExpectQueued("jobs", 3, "remove 'cores'");
    }

    // Every attempt of a job without a time limit runs out of its walltime.
    private void RetriesGetWalltimes(params int[] minutes)
    {
        List<TimeSpan?> given = [];
        List<TimeSpan?> restored = [];
        World.Runs.Witness += (_, order, outcome) =>
        {
            if (outcome is null)
            {
                given.Add(BatchSystems.WalltimeOf(order.Spec));
                restored.Add(BatchSystems.WalltimeOf(new CampaignQueries(Find("job").Record.Save()).OrderOf(0).Spec));
            }
        };
        ActivityOutcome.Failed late = new(ErrorCode.TimedOut, "its walltime has ended", RunFigures.None);
        new RunFaults.FastFailing(0, 3_600_000_000, 0, late).Begin(World);
        ActivitySpec job = new()
        {
            Name = "job",
            Plugin = "slurm",
            Options = new Dictionary<string, string> { [BatchSystems.WalltimeOption] = "0:10:00" },
            Retries = minutes.Length - 1,
            RetryPolicy = new RetryPolicy(TimePercent: 200),
        };

        Submit("job", [job]);
        _simulator.Rest(30_000_000);

        Require(
            given.SequenceEqual(minutes.Select(one => (TimeSpan?)TimeSpan.FromMinutes(one))),
            $"the attempts have the walltimes {string.Join(", ", given)}");
        Require(restored.SequenceEqual(given), $"snapshots restore the walltimes {string.Join(", ", restored)}");
    }

    private void Submit(string id, string plugin, int count, Resources needs, int seconds)
    {
        IEnumerable<ActivitySpec> steps = Enumerable.Range(0, count).Select(i => new ActivitySpec
        {
            Name = $"{id}-{i}",
            Plugin = plugin,
            Resources = needs,
            ExpectedTime = TimeSpan.FromSeconds(seconds),
            TimeLimit = TimeSpan.FromMinutes(5),
        });
        Submit(id, [.. steps]);
    }

    private void Submit(string id, ActivitySpec[] steps)
    {
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), id, steps, []);
        World.EventLog.Append(World.Agents[0], new LogEntry.CampaignSubmitted(graph, Digest.Of([1])), _ => { });
    }

    private CampaignQueries Find(string id) => Login.Core.Queries.Find(CampaignId.Parse(id))!;

    private void ExpectQueued(string id, int count, string words)
    {
        int queued = Find(id).Count(ActivityState.Queued);
        Require(queued == count, $"{queued} jobs are held back, and not {count}");
        IReadOnlyList<Stall> waits = Login.Core.Queries.Stalls.Of(CampaignId.Parse(id), Login.LocalNow, []);
        Require(
            waits is [{ } wait] && wait.Count == count && wait.Why.Contains(words, StringComparison.Ordinal),
            "the limit is not named");
    }

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw World.Monitor.Violation(otherwise);
        }
    }
}
