using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Settings;
using Swarm.Core.Views;

namespace Swarm.Simulation.Scheduling;

/// <summary>Runs independent jobs that arrive over time on production cores, in virtual time.</summary>
public sealed class BatchCluster
{
    private const long Gb = 1_000_000_000;
    private const long FailMicros = 10_000;
    private const int Retries = 1_000;

    private readonly IdealSwarm _swarm;
    private readonly Dictionary<CampaignId, BatchJob> _jobs = [];
    private readonly List<BatchRun> _runs = [];
    private readonly long _beginMicros;
    private int _ended;

    /// <summary>Forms a swarm of equal agents, named agent-0, agent-1 and so on. Time counts from then.</summary>
    public BatchCluster(int agents, int cores, int memoryGb, int protocol = ProtocolVersion.Latest)
    {
        Capabilities offer = new(["noop"], [], [], new Resources(cores * 1000, memoryGb * Gb), 1000)
        {
            Allow = AllowPolicy.AllUsers,
        };
        IEnumerable<(AgentId, CoreSettings)> all =
            from id in Enumerable.Range(0, agents).Select(i => AgentId.Parse($"agent-{i}"))
            select (id, new CoreSettings
            {
                Capabilities = offer,
                PublicKey = FakeSignatures.KeyOf(id),
                Endpoint = $"{id}:1",
                Protocol = protocol,
            });

        // A single agent waits for no message, so it needs few ticks.
        _swarm = new IdealSwarm(all, 1)
        {
            LatencyMicros = 250,
            TickMicros = agents == 1 ? 5_000_000 : 100_000,
            OnEffect = Do,
        };
        _swarm.Form();
        _beginMicros = _swarm.Now;
    }

    /// <summary>Whether a job fails at an agent at a time.</summary>
    public Func<BatchJob, int, double, bool> Fails { get; init; } = (_, _, _) => false;

    /// <summary>The attempts so far, in order of their starts.</summary>
    public IReadOnlyList<BatchRun> Runs => _runs;

    /// <summary>The first agent's queries.</summary>
    public CoreQueries Queries => _swarm.Nodes[0].Core.Queries;

    /// <summary>The time on the cores' clocks.</summary>
    public Instant Now => new(_swarm.Now);

    public double Seconds => (_swarm.Now - _beginMicros) / 1e6;

    /// <summary>Whether all jobs have succeeded.</summary>
    public bool IsDone => _ended == _jobs.Count;

    /// <summary>The number of ballots that timed out.</summary>
    public int RoundTimeouts { get; private set; }

    /// <summary>Whether a proposer was reported for exceeding its share.</summary>
    public bool IsProposerReported { get; private set; }

    /// <summary>Appends an entry as the first agent, and runs until all have applied it.</summary>
    public void Append(LogEntry entry)
    {
        ulong sequence = _swarm.Append(_swarm.Nodes[0].Id, entry);
        _swarm.Until(() => _swarm.Nodes.All(node => node.Core.Queries.AppliedSequence >= sequence));
    }

    /// <summary>Plans the submission of jobs. Those that arrive together reach the log in this order.</summary>
    public void Submit(params IEnumerable<BatchJob> jobs)
    {
        foreach (BatchJob job in jobs)
        {
            CampaignId id = CampaignId.Parse($"c{_jobs.Count}");
            ActivitySpec spec = new()
            {
                Name = job.Name,
                Plugin = "noop",
                Retries = Retries,
                Resources = new Resources(job.Cores * 1000, job.MemoryGb * Gb),
                ExpectedTime = TimeSpan.FromSeconds(job.Seconds),
            };
            LogEntry.CampaignSubmitted entry = new(
                CampaignGraph.Create(id, "batch", [spec], [], new CampaignSettings { Priority = job.Priority }),
                Digest.Of([1]))
            {
                Owner = new CampaignOwner(job.User, []),
            };
            _jobs[id] = job;
            _swarm.At(
                Math.Max(0, _beginMicros + (job.ArrivalSeconds * 1_000_000L) - _swarm.Now),
                () => _swarm.Append(_swarm.Nodes[0].Id, entry));
        }
    }

    /// <summary>Runs until a time, or until all jobs have succeeded.</summary>
    public void Run(double untilSeconds = double.PositiveInfinity)
    {
        if (double.IsFinite(untilSeconds))
        {
            _swarm.At((long)Math.Max(0, Math.Ceiling((untilSeconds - Seconds) * 1e6)), () => { });
        }

        _swarm.Until(() => IsDone || Seconds >= untilSeconds);
    }

    private void Do(IdealSwarm.Node node, Effect effect)
    {
        RoundTimeouts += effect is Effect.Observe { Event: AgentEvent.RoundTimedOut } ? 1 : 0;
        IsProposerReported |= effect is Effect.Observe { Event: AgentEvent.ShareExceeded };
        if (effect is not Effect.Run { Order: var order })
        {
            return;
        }

        BatchJob job = _jobs[order.Activity.Campaign];
        BatchRun run = new(job, node.Index, Seconds, !Fails(job, node.Index, Seconds));
        long micros = run.IsSuccess ? job.Seconds * 1_000_000L : FailMicros;
        RunFigures figures = new(0, 0, micros);
        ActivityOutcome outcome = run.IsSuccess
            ? new ActivityOutcome.Succeeded(OutputManifest.Empty, figures)
            : new ActivityOutcome.Failed(ErrorCode.ExitCode, "exit code 1", figures);
        _runs.Add(run);
        _swarm.At(0, () => _swarm.Step(
            node, new AgentInput.RunAdvanced(new RunReport(order.Activity, order.Attempt, ActivityState.Running))));
        _swarm.At(micros, () =>
        {
            _ended += run.IsSuccess ? 1 : 0;
            _swarm.Step(node, new AgentInput.RunEnded(new RunResult(order.Activity, order.Attempt, outcome)));
        });
    }
}
