using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.World;

/// <summary>Brings the outputs that a simulated run reads to its agent, or reports them as lost.</summary>
internal sealed class SimFetches(SimRuns runs, SimClock clock, SimNetwork network, IReadOnlyList<SimAgent> agents)
{
    private const long ImportMicros = 100_000;
    private const long SurveyMicros = 20_000;
    private const long OutputBytes = 1_000_000;

    private readonly Dictionary<Digest, ActivityId> _outputs = [];
    private readonly Dictionary<Digest, long> _sizes = [];
    private readonly Dictionary<AgentId, SimAgent> _byName = agents.ToDictionary(agent => agent.Id);
    private long _needs;

    /// <summary>The sizes and transfers of outputs; null if each has 1 MB and takes a fixed time.</summary>
    internal SimOutputs? Outputs { get; set; }

    /// <summary>Fetches an output that another site produced; null in a swarm without links.</summary>
    internal Func<SimProcess, RunOrder, int, ErrorCode>? Import { get; set; }

    /// <summary>Requests a run's missing inputs, and begins it when all have arrived.</summary>
    internal void Stage(SimProcess process, RunOrder order)
    {
        if (order.HasInputAtRisk() && FindLost(process, order, -1) is { } lost)
        {
            clock.After(SurveyMicros, () => runs.End(process, order, LostOutput.Release(order, lost), lost));
            return;
        }

        SimStaging staging = new(order, Needs(order).Where(producer =>
            order.Inputs.GetValueOrDefault(producer)?.Manifest.Content is null
            && !process.Agent.Holds.Contains(order.Activity with { Index = producer })
            && Outputs?.Missing(process.Agent, order, producer) is not []));
        foreach (int producer in staging.Missing)
        {
            Request(process, staging, producer);
        }

        if (staging.Missing.Count == 0)
        {
            runs.Begin(process, order);
        }
    }

    /// <summary>Answers a peer's data query.</summary>
    internal void LookUp(SimProcess process, Effect.LookUpData lookup)
    {
        if (lookup.Need is { IsSizeOnly: true, At: { } file })
        {
            process.Post(new AgentInput.DataLookupCompleted(
                lookup.Peer, lookup.Need.Number, runs.Files.Offer(process.Agent, file)));
            return;
        }

        bool holds = lookup.Need.Digest is { } digest && _outputs.TryGetValue(digest, out ActivityId activity)
            && process.Agent.Holds.Contains(activity);
        DataOffer? offer = holds && lookup.Need.Digest is { } held
            ? new DataOffer(process.Agent.Id, $"{process.Agent.Id}:1", SizeOf(held), held, 0)
            : null;
        process.Post(new AgentInput.DataLookupCompleted(lookup.Peer, lookup.Need.Number, offer));
    }

    /// <summary>Fetches from the first holder that can be reached.</summary>
    internal void Fetch(SimProcess process, Effect.Fetch fetch)
    {
        if (!process.Needs.Remove(fetch.Number, out (SimStaging Staging, int Producer) need)
            || !SimRuns.IsRunning(process, need.Staging.Order))
        {
            return;
        }

        ActivityId produced = need.Staging.Order.Activity with { Index = need.Producer };
        foreach (SimAgent holder in fetch.Offers.Select(offer => _byName[offer.Holder]))
        {
            if (holder.IsUp && holder.Holds.Contains(produced) && network.IsOpen(process.Agent.Index, holder.Index))
            {
                Transfer(holder, process, need.Staging, need.Producer);
                return;
            }

            // The path broke after the offer, which counts as a broken transfer.
            if (holder.IsUp && network.Routes.Find(process.Agent.Index, holder.Index) is not null)
            {
                Request(process, need.Staging, need.Producer);
                return;
            }
        }

        ErrorCode code = need.Staging.Order.Inputs[need.Producer].Holder.IsSite
            ? Import!(process, need.Staging.Order, need.Producer) : ErrorCode.InputMissing;
        if (code == ErrorCode.None)
        {
            clock.After(ImportMicros, () =>
                Arrive(process, need.Staging, need.Producer, new(process.Agent.Id, OutputBytes, ImportMicros)));
        }
        else
        {
            RunOrder order = need.Staging.Order;
            ActivityOutcome released = new ActivityOutcome.Released(code, "nobody holds it", need.Producer);
            bool isAtSite = order.Inputs[need.Producer].Holder.IsSite;
            runs.End(process, order, released, isAtSite ? null : FindLost(process, order, need.Producer));
        }
    }

    internal long BytesOf(ActivitySpec spec) => Outputs?.BytesOf(spec) ?? OutputBytes;

    internal Digest Name(ActivityId activity)
    {
        Digest name = Digest.Of(System.Text.Encoding.UTF8.GetBytes(activity.ToString()));
        _outputs[name] = activity;
        return name;
    }

    private static HashSet<int> Needs(RunOrder order)
    {
        HashSet<int> producers = [];
        foreach (ActivityInput input in order.Spec.Inputs)
        {
            if (input.Ref is DataRef.Output output && order.Graph.TryFind(output.Activity, out int producer))
            {
                producers.Add(producer);
            }
        }

        return producers;
    }

    private IReadOnlyList<LostOutput>? FindLost(SimProcess process, RunOrder order, int missed)
    {
        CoreQueries queries = process.Core.Queries;
        SimAgent[] answering = [.. agents.Where(agent => agent == process.Agent
            || (agent.IsUp && queries.View.Find(agent.Id) is not null
                && network.IsOpen(process.Agent.Index, agent.Index)))];
        LossSearch search = new(order, missed);
        while (search.Next(queries) is { Count: > 0 } level)
        {
            foreach (NeededOutput output in level)
            {
                bool isHeld = answering.Any(agent => agent.Holds.Contains(output.Producer));
                if (!isHeld || output.WasMissed)
                {
                    search.Add(output, isDenied: !isHeld && answering.Any(agent => agent.Id == output.Holder));
                }
            }
        }

        return search.Report;
    }

    private long SizeOf(Digest output) => _sizes.GetValueOrDefault(output, OutputBytes);

    private void Request(SimProcess process, SimStaging staging, int producer)
    {
        long number = ++_needs;
        process.Needs[number] = (staging, producer);
        ActivityId made = staging.Order.Activity with { Index = producer };
        long bytes = _sizes[Name(made)] = BytesOf(staging.Order.Graph.Activities[producer]);
        process.Post(
            new AgentInput.DataRequested(new DataRequest(number, Name(made), null, bytes) { Producer = made }));
    }

    private void Transfer(SimAgent holder, SimProcess process, SimStaging staging, int producer)
    {
        long began = clock.Now;
        long extra = process.Agent.DiskMicros + runs.Files.TakeColdMicros(process.Agent);
        if (Outputs is null)
        {
            clock.After(500 + (OutputBytes * 1000 / SimFiles.BytesPerMilli) + extra, () => OnEnd(OutputBytes));
        }
        else
        {
            Outputs.Fetch(
                holder.Process!, process, staging.Order, producer, bytes => clock.After(extra, () => OnEnd(bytes)));
        }

        void OnEnd(long? bytes)
        {
            if (bytes is { } moved)
            {
                Arrive(process, staging, producer, moved == 0 ? null : new(holder.Id, moved, clock.Now - began));
            }
            else if (SimRuns.IsRunning(process, staging.Order))
            {
                Request(process, staging, producer);
            }
        }
    }

    private void Arrive(SimProcess process, SimStaging staging, int producer, AgentInput.TransferMeasured? measured)
    {
        if (!SimRuns.IsRunning(process, staging.Order))
        {
            return;
        }

        if (measured is not null)
        {
            process.Post(measured);
        }

        if (Outputs?.HasAll(process.Agent, staging.Order.Graph.Activities[producer]) != false)
        {
            process.Agent.Holds.Add(staging.Order.Activity with { Index = producer });
            process.Post(new AgentInput.OutputsHeld(staging.Order.Activity with { Index = producer }));
        }

        if (staging.Missing.Remove(producer) && staging.Missing.Count == 0)
        {
            runs.Begin(process, staging.Order);
        }
    }
}
