using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

internal sealed partial class AgentPerformanceTracker
{
    internal void Save(SnapshotWriter to)
    {
        _all.Save(to);
        Save(to, _reference);
        to.AddSorted(_records, (agent, record) => record.Save(to.Add(agent)));
        Like?.Save(to);
    }

    internal void Load(SnapshotReader from)
    {
        _all.Load(from);
        _reference = LoadRecent(from);
        from.Each(() => (_records[from.Agent()] = new AgentRecord(0)).Load(from));
        Like?.Load(from);
    }

    private static void Save(SnapshotWriter to, RecentRuns runs) =>
        to.Add(runs.Kind.Item1).Add(runs.Kind.Item2).Add(runs.MeanMicros);

    private static RecentRuns LoadRecent(SnapshotReader from) => new((from.Campaign(), from.Int32()), from.Int64());

    private sealed partial class AgentRecord
    {
        internal void Save(SnapshotWriter to)
        {
            to.Add(_free).Add(_open).Add(HeldMilliCores).Add(HeldMemoryBytes).Add(HeldGpus).Add(ClosedMicros)
                .Add(MeanMicros);
            AgentPerformanceTracker.Save(to, Recent);
            RunRatios.Save(to);
            to.AddEach(Held, run => to
                .AddOptional(run.Start, start => to
                    .Add(start.Campaign!.Value).Add(start.SinceMicros).Add(start.ExpectedMicros).Add(start.Needs))
                .Add(run.Index).Add(run.IsBlocked).Add(run.IsSpeedSample));
        }

        internal void Load(SnapshotReader from)
        {
            (_free, _open) = (from.Int32(), from.Int32());
            (HeldMilliCores, HeldMemoryBytes, HeldGpus) = (from.Int64(), from.Int64(), from.Int64());
            (ClosedMicros, MeanMicros, Recent) = (from.Int64(), from.Int64(), LoadRecent(from));
            RunRatios.Load(from);
            from.Each(() => Held.Add(new HeldRun(from.Optional(Start), from.Int32())
            {
                IsBlocked = from.Flag(),
                IsSpeedSample = from.Flag(),
            }));

            RunStart Start() => new(from.Campaign(), from.Int64(), from.Int64(), from.Resources());
        }
    }
}
