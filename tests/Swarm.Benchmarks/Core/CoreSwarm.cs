using System.Diagnostics;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.Benchmarks.Core;

/// <summary>
/// Production cores in one thread, with lossless instant queues and an in-memory log. Only the core's steps are timed.
/// </summary>
internal sealed class CoreSwarm
{
    private const int Burst = 256;
    private const long Epoch = 1_700_000_000_000_000;
    private const long TickMicros = 5_000;

    private readonly List<Node> _nodes = [];
    private readonly List<AgentInput.LogEntryRead> _log = [];
    private long _now;

    internal CoreSwarm(int agents)
    {
        for (int i = 0; i < agents; i++)
        {
            AgentId id = AgentId.Parse($"agent-{i}");
            Capabilities offer = new(["noop"], [], [], new Resources(2000, 1L << 30, 0), 1000);
            CoreSettings settings = new()
            {
                Capabilities = offer,
                PublicKey = FakeSignatures.KeyOf(id),
                Endpoint = $"{id}:1",
                MayFound = i == 0,
            };
            _nodes.Add(new Node(id, new AgentCore(settings, id, (ulong)i + 1)));
            _nodes[i].Inputs.Enqueue(new AgentInput.CaughtUp());
        }
    }

    internal IReadOnlyList<AgentInput.LogEntryRead> Log => _log;

    internal long Steps { get; private set; }

    internal long Votes { get; private set; }

    internal long Messages { get; private set; }

    internal long Bytes { get; private set; }

    /// <summary>Time spent in steps, in seconds.</summary>
    internal double Seconds => (double)_ticks / Stopwatch.Frequency;

    /// <summary>Decisions in the log.</summary>
    internal int Rounds => _log.Count(entry => entry.Event is LogEntry.Assigned);

    private long _ticks;

    /// <summary>Runs until all agents are in one view.</summary>
    internal void Form() => Until(() => _nodes.TrueForAll(node =>
        node.Core.Queries.View.Members.Count == _nodes.Count));

    /// <summary>Resets the counters and runs a campaign to its end.</summary>
    internal void RunCampaign(CampaignGraph graph)
    {
        Steps = Votes = Messages = Bytes = _ticks = 0;
        Append(_nodes[0].Id, new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
        Until(() => _nodes[0].Core.Queries.Find(graph.Id)?.State.IsFinal() ?? false);
    }

    private void Until(Func<bool> done)
    {
        for (long limit = _now + 3_600_000_000; !done();)
        {
            if (_now > limit)
            {
                throw new InvalidOperationException("timed out after an hour of virtual time");
            }

            bool idle = true;
            foreach (Node node in _nodes)
            {
                idle &= node.Inputs.Count == 0;
                Pump(node);
            }

            if (idle)
            {
                _now += TickMicros;
                _nodes.ForEach(node => node.Inputs.Enqueue(AgentInput.Tick.Instance));
            }
        }
    }

    // Like the agent loop: a burst of inputs, then one idle step in which the core decides.
    private void Pump(Node node)
    {
        for (int i = 0; i < Burst && node.Inputs.TryDequeue(out AgentInput? input); i++)
        {
            Step(node, input);
        }

        Step(node, AgentInput.Idle.Instance);
        _now += 50;
    }

    private void Step(Node node, AgentInput input)
    {
        node.Outbox.Clear();
        long bytes = GC.GetAllocatedBytesForCurrentThread();
        long start = Stopwatch.GetTimestamp();
        node.Core.Step(input, new Instant(_now), node.Outbox);
        _ticks += Stopwatch.GetTimestamp() - start;
        Bytes += GC.GetAllocatedBytesForCurrentThread() - bytes;
        Steps++;
        foreach (Effect effect in node.Outbox.Effects)
        {
            Do(node, effect);
        }
    }

    private void Do(Node node, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                Messages++;
                Votes += send.Message is PeerMessage.VoteCast ? 1 : 0;
                _nodes.Find(one => one.Id == send.To)!.Inputs.Enqueue(new AgentInput.Peer(node.Core.Self,
                    send.Message));
                break;
            case Effect.Sign sign:
                node.Inputs.Enqueue(
                    new AgentInput.Signed(sign.Draft, FakeSignatures.Sign(node.Id, sign.Statement)));
                break;
            case Effect.Append append:
                ulong sequence = Append(node.Id, append.Event);
                node.Inputs.Enqueue(new AgentInput.AppendCompleted(append.Number, new AppendOutcome.Stored(sequence)));
                break;
            case Effect.Run run:
                node.Inputs.Enqueue(new AgentInput.RunEnded(new RunResult(
                    run.Order.Activity,
                    run.Order.Attempt,
                    new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None))));
                break;
            default:
                break;
        }
    }

    private ulong Append(AgentId author, LogEntry entry)
    {
        AgentInput.LogEntryRead stored = new((ulong)_log.Count + 1, author, Epoch + _now, entry);
        _log.Add(stored);
        _nodes.ForEach(node => node.Inputs.Enqueue(stored));
        return stored.Sequence;
    }

    /// <summary>An agent and its pending inputs.</summary>
    private sealed record Node(AgentId Id, AgentCore Core)
    {
        internal Queue<AgentInput> Inputs { get; } = new();

        internal Outbox Outbox { get; } = new();
    }
}
