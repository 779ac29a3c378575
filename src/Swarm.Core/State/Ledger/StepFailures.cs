using System.Numerics;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The nodes on which the steps of one campaign keep failing. The ledger has one for the agents, and each agent one for
/// the hosts of its workers.
/// </summary>
/// <remarks>
/// A broken node fails long before a healthy one succeeds, so it is suspected without waiting for that. Each success
/// lengthens the streak that this takes, or a step that fails at random would lose one node after another.
/// </remarks>
internal sealed class StepFailures
{
    private const int MinStreak = 3;
    private const int MaxRecords = 1 << 14;
    private const long BriefMicros = 60_000_000;

    private readonly SortedDictionary<string, Streak> _streaks = new(StringComparer.Ordinal);

    internal bool IsEmpty => _streaks.Count == 0;

    /// <summary>Whether a step should run elsewhere, if a node that is not suspected can run it.</summary>
    internal bool IsSuspect(WorkKind step, string node) =>
        _streaks.TryGetValue(KeyOf(step, node), out Streak streak) && streak.Failures >= streak.Limit;

    /// <summary>
    /// Whether a failure, which is not yet added, may be repeated on another node without a retry. A long run is not,
    /// unless its node is suspected, because its script may just have a misspelled command.
    /// </summary>
    internal bool MayMove(WorkKind step, string node, ActivityOutcome.Failed failed) =>
        LacksProgram(failed) && (failed.Figures.RunMicros < BriefMicros || IsSuspect(step, node));

    /// <summary>Adds a failure of a program. A missing one is a whole streak, and a repeated failure is none.</summary>
    internal void Add(WorkKind step, string node, int index, ActivityOutcome.Failed failed)
    {
        string key = KeyOf(step, node);
        if (failed.Code.IsRetryable() && !failed.Code.IsInfrastructure()
            && (_streaks.TryGetValue(key, out Streak old) ? old.LastIndex != index : _streaks.Count < MaxRecords))
        {
            _streaks[key] = new(old.Failures + (LacksProgram(failed) ? MinStreak : 1), old.Successes, index);
        }
    }

    internal void AddSuccess(WorkKind step, string node)
    {
        string key = KeyOf(step, node);
        if (_streaks.TryGetValue(key, out Streak old))
        {
            _streaks[key] = new(0, old.Successes + 1, -1);
        }
    }

    internal void Save(SnapshotWriter to) => to.AddEach(
        _streaks, one => to.Add(one.Key).Add(one.Value.Failures).Add(one.Value.Successes).Add(one.Value.LastIndex));

    internal void Load(SnapshotReader from) =>
        from.Each(() => _streaks.Add(from.Text(), new Streak(from.Int32(), from.Int32(), from.Int32())));

    // Shells and the dynamic linker exit with 127.
    private static bool LacksProgram(ActivityOutcome.Failed failed) =>
        failed is { Code: ErrorCode.CannotStart }
            or { Code: ErrorCode.ExitCode, Facts: { ExitCode: 127, IsOfPart: false } };

    private static string KeyOf(WorkKind step, string node) => $"{node} {step.Plugin} {step.Name}";

    // The failures since the last success, and the successes since the first failure.
    private readonly record struct Streak(int Failures, int Successes, int LastIndex)
    {
        internal int Limit => MinStreak + (2 * BitOperations.Log2((uint)Successes + 1));
    }
}
