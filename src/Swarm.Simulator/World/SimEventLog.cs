using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>The simulated log: totally ordered and durable, with its own clock and unreliable connections.</summary>
internal sealed class SimEventLog(SimClock clock, SimMap map, Rng rng)
{
    private const long Epoch = 1_700_000_000_000_000;
    private const long AppendTimeoutMicros = 2_000_000;

    private readonly List<AgentInput.LogEntryRead> _entries = [];
    private readonly Dictionary<int, long> _lastArrivals = [];

    /// <summary>When an entry was stored, in microseconds since the run began, if the broker's clock was right.
    /// </summary>
    internal static long TimeOf(AgentInput.LogEntryRead entry) => entry.BrokerMicros - Epoch;

    /// <summary>Everything that was appended.</summary>
    internal IReadOnlyList<AgentInput.LogEntryRead> Entries => _entries;

    /// <summary>The faults that prevent appends or their acknowledgement.</summary>
    internal FaultWindow Faults { get; } = new();

    /// <summary>The number of active broker outages.</summary>
    internal int Outages { get; set; }

    /// <summary>The share of appends, in permille, whose outcome is unknown.</summary>
    internal int UnknownPermille { get; set; }

    /// <summary>How much longer the broker takes to store.</summary>
    internal long SlowMicros { get; set; }

    /// <summary>The maximum lag of its timestamps, as after a change of leader.</summary>
    internal long ClockLagMicros { get; set; }

    /// <summary>Whether an agent's appends never overtake each other.</summary>
    internal bool KeepsOrder { get; init; }

    /// <summary>Called for each stored entry.</summary>
    internal Action<AgentInput.LogEntryRead> OnStored { get; set; } = _ => { };

    /// <summary>Appends for an agent. An append with an unknown outcome may or may not be stored.</summary>
    internal void Append(SimAgent agent, LogEntry entry, Action<AppendOutcome> complete)
    {
        long latency = map.BrokerMicros(agent.Index, rng);
        long arrival = clock.Now + latency + SlowMicros;
        if (KeepsOrder)
        {
            _lastArrivals[agent.Index] = arrival = Math.Max(arrival, _lastArrivals.GetValueOrDefault(agent.Index) + 1);
        }

        clock.After(arrival - clock.Now, () => Arrive(agent, entry, complete));
    }

    /// <summary>Delivers the remaining entries to a process.</summary>
    internal void Read(SimProcess process)
    {
        if (!process.IsUp || process.IsReading || !IsReached(process.Agent))
        {
            return;
        }

        if (process.NextEntry > (ulong)_entries.Count)
        {
            if (!process.IsCaughtUp)
            {
                process.IsCaughtUp = true;
                process.Post(new AgentInput.CaughtUp());
            }

            return;
        }

        AgentInput.LogEntryRead entry = _entries[(int)process.NextEntry - 1];
        long arrives = entry.BrokerMicros - Epoch + map.BrokerMicros(process.Agent.Index, rng)
            + process.Agent.ReadLagMicros;
        process.IsReading = true;
        clock.After(Math.Max(10 + rng.Below(50), arrives - clock.Now), () => Deliver(process, entry));
    }

    private bool CanAppend(SimAgent agent) => IsReached(agent) && agent.Mutes == 0;

    private bool IsReached(SimAgent agent) => Outages == 0 && agent.BrokerCuts == 0;

    private void Deliver(SimProcess process, AgentInput.LogEntryRead entry)
    {
        process.IsReading = false;
        if (process.IsUp && IsReached(process.Agent))
        {
            process.NextEntry++;
            process.Read(entry);
            Read(process);
        }
    }

    private void Arrive(SimAgent agent, LogEntry entry, Action<AppendOutcome> complete)
    {
        bool fails = !CanAppend(agent) || rng.Below(1000) < UnknownPermille;
        if (!fails)
        {
            AppendOutcome stored = new AppendOutcome.Stored(Store(agent.Id, entry));
            clock.After(map.BrokerMicros(agent.Index, rng), () => complete(stored));
            return;
        }

        clock.After(AppendTimeoutMicros, () => complete(new AppendOutcome.Unknown("no answer")));
        switch (CanAppend(agent) ? rng.Below(3) : 0)
        {
            case 1:
                Store(agent.Id, entry);
                break;
            case 2:
                StoreLater(agent, entry);
                break;
            default:
                break;
        }
    }

    // The append is buffered in the network until after its timeout.
    private void StoreLater(SimAgent agent, LogEntry entry) =>
        clock.After(AppendTimeoutMicros + rng.Below(4_000_000), () =>
        {
            if (CanAppend(agent))
            {
                Store(agent.Id, entry);
            }
        });

    private ulong Store(AgentId author, LogEntry entry)
    {
        long lag = ClockLagMicros > 0 ? rng.Below(ClockLagMicros) : 0;
        AgentInput.LogEntryRead stored = new((ulong)_entries.Count + 1, author, Epoch + clock.Now - lag, entry);
        _entries.Add(stored);
        OnStored(stored);
        return stored.Sequence;
    }
}
