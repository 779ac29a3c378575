using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>
/// The bandit's discounted counts of successes and failures, for each agent and kind of work (discounted UCB; Garivier
/// and Moulines, ALT 2011). The reward is success alone, so failing fast earns nothing. The counts are integers,
/// because checkpoints hold them.
/// </summary>
internal sealed class OutcomeTable
{
    /// <summary>The most arms. Beyond it, the quarter that went longest without a run is dropped.</summary>
    internal const int MaxArms = 16_384;

    private const int One = 1000;
    private const int Discount = 900;
    private const int PriorRuns = 2;
    private const int RecoveryFactor = 4;
    private const double ConfidenceHalfLifeMicros = 60_000_000;

    // A trial that is canceled, or lost with its agent, has no result.
    private const long MaxTrialMicros = 600_000_000;

    private readonly Dictionary<(AgentId Agent, WorkKind Kind), Arm> _arms = [];

    /// <summary>The arms that have a result, in a fixed order, with their numbers of runs.</summary>
    internal IEnumerable<(AgentId Agent, WorkKind Kind, long Runs)> All =>
        from arm in Sorted()
        where arm.Key.Kind.Name.Length > 0 && arm.Value.Runs > 0
        select (arm.Key.Agent, arm.Key.Kind, arm.Value.Runs);

    internal void Clear() => _arms.Clear();

    /// <summary>Records an assignment.</summary>
    internal void OnOpened(AgentId agent, WorkKind kind, long brokerMicros)
    {
        (AgentId, WorkKind) key = (agent, _arms.ContainsKey((agent, kind)) ? kind : kind.AnyNew);
        if (_arms.TryGetValue(key, out Arm arm))
        {
            _arms[key] = arm with { OpenedMicros = brokerMicros };
        }
    }

    /// <summary>Records a result.</summary>
    internal void OnEnded(AgentId agent, WorkKind kind, bool isSuccess, long brokerMicros)
    {
        if (!_arms.TryGetValue((agent, kind), out Arm arm))
        {
            // Only a kind's first run counts here, so that one failing kind does not discredit an agent for all.
            _arms[(agent, kind.AnyNew)] = _arms.GetValueOrDefault((agent, kind.AnyNew)).After(isSuccess, brokerMicros);
        }

        _arms[(agent, kind)] = arm.After(isSuccess, brokerMicros);
        if (_arms.Count > MaxArms)
        {
            foreach (((AgentId, WorkKind) old, _) in Sorted().OrderBy(one => one.Value.EndedMicros).Take(MaxArms / 4))
            {
                _arms.Remove(old);
            }
        }
    }

    /// <summary>The estimate for a kind of work at an agent. Without results it is certain success.</summary>
    internal SuccessEstimate Estimate(AgentId agent, WorkKind kind, long brokerMicros)
    {
        Arm arm = _arms.GetValueOrDefault((agent, kind.AnyNew));
        int mean = arm.Mean(One);
        if (_arms.TryGetValue((agent, kind), out Arm own))
        {
            (arm, mean) = (own, own.Mean(mean));
        }

        double runs = (arm.Successes + arm.Failures) / (double)One
            * Math.Pow(0.5, Math.Max(0, brokerMicros - arm.EndedMicros) / ConfidenceHalfLifeMicros);
        return new SuccessEstimate(
            mean,
            mean + (int)(One / Math.Sqrt(1 + runs)),
            arm.OpenedMicros > 0 && brokerMicros - arm.OpenedMicros < MaxTrialMicros);
    }

    internal void Save(SnapshotWriter to) => to.AddEach(Sorted(), entry =>
    {
        ((AgentId agent, WorkKind kind), Arm arm) = entry;
        to.Add(agent).Add(kind.Owner).Add(kind.Plugin).Add(kind.Name)
            .Add(arm.Successes).Add(arm.Failures).Add(arm.Runs).Add(arm.EndedMicros).Add(arm.OpenedMicros);
    });

    internal void Load(SnapshotReader from) => from.Each(() => _arms.Add(
        (from.Agent(), new WorkKind(from.Text(), from.Text(), from.Text())),
        new Arm(from.Int32(), from.Int32(), from.Int64(), from.Int64(), from.Int64())));

    private IEnumerable<KeyValuePair<(AgentId Agent, WorkKind Kind), Arm>> Sorted() => _arms
        .OrderBy(arm => arm.Key.Agent).ThenBy(arm => arm.Key.Kind.Owner, StringComparer.Ordinal)
        .ThenBy(arm => arm.Key.Kind.Plugin, StringComparer.Ordinal)
        .ThenBy(arm => arm.Key.Kind.Name, StringComparer.Ordinal);

    /// <summary>One agent's record for one kind of work.</summary>
    /// <param name="Successes">The discounted successes, in thousandths of a run.</param>
    /// <param name="Failures">The same for failures.</param>
    /// <param name="Runs">The number of results.</param>
    /// <param name="EndedMicros">The broker time of the last result.</param>
    /// <param name="OpenedMicros">The broker time of the last assignment since then, or 0.</param>
    private readonly record struct Arm(int Successes, int Failures, long Runs, long EndedMicros, long OpenedMicros)
    {
        internal int Mean(int prior) =>
            (Successes + (PriorRuns * prior)) * One / (Successes + Failures + (PriorRuns * One));

        // A success after hardly anything but failures suggests a repair, so most of them are forgotten.
        internal Arm After(bool isSuccess, long brokerMicros) => new(
            (Successes * Discount / One) + (isSuccess ? One : 0),
            !isSuccess ? (Failures * Discount / One) + One
            : Failures > RecoveryFactor * Successes ? Failures / RecoveryFactor
            : Failures * Discount / One,
            Runs + 1,
            brokerMicros,
            0);
    }
}
