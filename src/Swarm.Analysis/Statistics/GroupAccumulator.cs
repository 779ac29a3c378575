using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>Sums the activities and attempts of one group.</summary>
internal sealed class GroupAccumulator(string name, string plugin, long nowMicros)
{
    private readonly List<long> _runs = [];
    private readonly List<long> _waits = [];
    private readonly List<long> _peaks = [];
    private ActivityCounts _activities;
    private AttemptCounts _attempts;
    private long _busy, _badput, _staging, _cpu, _reservedCpu, _staged, _output, _read, _written;
    private double _reservedCoreMicros;

    internal void Add(TracedActivity activity) => _activities = _activities.Plus(activity);

    internal void Add(TracedActivity activity, TracedAttempt attempt)
    {
        AttemptOutcome outcome = attempt.Outcome();

        // The calls of a service count its work, and the rest of its time is idle.
        long busy = activity.Definition.IsService ? 0 : attempt.BusyMicros(nowMicros);
        _attempts = _attempts.Plus(outcome);
        _busy += busy;
        _badput += attempt.IsBadput(activity) ? busy : 0;
        _staging += attempt.StageMicros(nowMicros);
        _staged = Saturating.Add(_staged, attempt.Figures?.StagedBytes ?? 0);
        if (outcome == AttemptOutcome.ReuseCheck)
        {
            return;
        }

        if (!attempt.IsOpen || attempt.StartedMicros > 0)
        {
            _waits.Add(attempt.WaitMicros(nowMicros));
        }

        if (outcome == AttemptOutcome.Succeeded)
        {
            _runs.Add(attempt.RunMicros(nowMicros));
            _output = Saturating.Add(_output, attempt.OutputBytes);
        }

        if (attempt.Figures is { Usage: var usage } figures)
        {
            _read = Saturating.Add(_read, usage.ReadBytes);
            _written = Saturating.Add(_written, usage.WrittenBytes);
            if (usage.PeakMemoryBytes > 0)
            {
                _peaks.Add(usage.PeakMemoryBytes);
            }

            if (usage.CpuMicros > 0)
            {
                _cpu = Saturating.Add(_cpu, usage.CpuMicros);
            }

            // A campaign's program and a service reserve no core.
            if (usage.CpuMicros > 0 && activity is { Name: not ProgramActivity.Name, Definition.Needs.Cores: > 0 })
            {
                _reservedCpu = Saturating.Add(_reservedCpu, usage.CpuMicros);
                _reservedCoreMicros += figures.RunMicros * activity.Definition.Needs.Cores;
            }
        }
    }

    internal GroupStatistics Build() => new(name, plugin)
    {
        Activities = _activities,
        Attempts = _attempts,
        RunMicros = Distribution.Of(_runs),
        WaitMicros = Distribution.Of(_waits),
        PeakMemoryBytes = Distribution.Of(_peaks),
        CumulativeMicros = _busy,
        BadputMicros = _badput,
        StagingMicros = _staging,
        CpuMicros = _cpu,
        CpuEfficiency = _reservedCoreMicros > 0 ? _reservedCpu / _reservedCoreMicros : null,
        StagedBytes = _staged,
        OutputBytes = _output,
        ReadBytes = _read,
        WrittenBytes = _written,
    };
}
