using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Policy;

/// <summary>The calls of the <c>llm</c> policy: the latest decisions, the fallbacks and the budget.</summary>
public sealed class AdviceHistory
{
    /// <summary>How long an answer orders the queue, unless another call replaces it.</summary>
    public const long LifetimeMicros = 600_000_000;

    private const int MaxDecisions = 256;
    private const long HourMicros = 3_600_000_000;

    private readonly List<RecordedAdvice> _decisions = [];
    private int _currentCount;

    // The theoretical arrival time of the generic cell rate algorithm.
    private long _budgetMicros;

    internal AdviceHistory()
    {
    }

    /// <summary>The latest decisions, the oldest first.</summary>
    public IReadOnlyList<RecordedAdvice> Decisions => _decisions;

    /// <summary>The calls that were answered since the policy was set.</summary>
    public long Answers { get; private set; }

    /// <summary>The calls since then that had a late, invalid or missing answer.</summary>
    public long Fallbacks { get; private set; }

    /// <summary>Why the last call failed; empty if it did not.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>The broker time of the last call since the policy was set, or 0.</summary>
    public long LastCallMicros { get; private set; }

    /// <summary>The broker time from which the budget allows the next call.</summary>
    public long NextCallMicros(int callsPerHour) =>
        _budgetMicros - ((BurstOf(callsPerHour) - 1) * IntervalOf(callsPerHour));

    /// <summary>The decisions that order the queue now.</summary>
    internal IEnumerable<Advice> CurrentAt(long brokerMicros) => brokerMicros - LastCallMicros >= LifetimeMicros
        ? [] : _decisions.TakeLast(_currentCount).Select(decision => decision.Advice);

    /// <summary>Records a call.</summary>
    internal void Add(LogEntry.QueueAdvised call, int callsPerHour, long brokerMicros)
    {
        _budgetMicros = Math.Max(_budgetMicros, brokerMicros) + IntervalOf(callsPerHour);
        (Problem, LastCallMicros, _currentCount) = (call.Problem, brokerMicros, call.Decisions.Count);
        (Answers, Fallbacks) = call.Problem.Length == 0 ? (Answers + 1, Fallbacks) : (Answers, Fallbacks + 1);
        _decisions.AddRange(call.Decisions.Select(advice => new RecordedAdvice(advice, brokerMicros)));
        _decisions.RemoveRange(0, Math.Max(0, _decisions.Count - MaxDecisions));
    }

    /// <summary>Starts anew for other settings. The decisions remain as history.</summary>
    internal void Restart() =>
        (Answers, Fallbacks, Problem, LastCallMicros, _currentCount, _budgetMicros) = (0, 0, "", 0, 0, 0);

    internal void Save(SnapshotWriter to) => to
        .Add(Answers).Add(Fallbacks).Add(Problem).Add(LastCallMicros).Add(_currentCount).Add(_budgetMicros)
        .AddEach(_decisions, one => to
            .Add(one.Advice.Activity).Add((int)one.Advice.Action).Add(one.Advice.Reason).Add(one.BrokerMicros));

    internal void Load(SnapshotReader from)
    {
        (Answers, Fallbacks, Problem, LastCallMicros, _currentCount, _budgetMicros) =
            (from.Int64(), from.Int64(), from.Text(), from.Int64(), from.Int32(), from.Int64());
        from.Each(() => _decisions.Add(
            new RecordedAdvice(new Advice(from.Activity(), (AdviceAction)from.Int32(), from.Text()), from.Int64())));
    }

    // A tenth of the budget may be used at once. The rest is spread out, so that no hour has more than the whole.
    private static int BurstOf(int callsPerHour) => Math.Max(1, callsPerHour / 10);

    private static long IntervalOf(int callsPerHour) => (HourMicros / (callsPerHour - BurstOf(callsPerHour) + 1)) + 1;
}
