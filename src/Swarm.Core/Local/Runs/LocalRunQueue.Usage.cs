using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Runs;

// What canceled runs have used. The log has closed their attempts, so only a departure waits for these reports.
internal sealed partial class LocalRunQueue
{
    private const int MaxUsageReports = 1 << 16;

    // Canceled runs that have not stopped, with their attempts. The host ends each with a result or a report of usage.
    private readonly Dictionary<(ActivityId, Attempt), Attempt> _stopping = [];

    // A report stays here until the broker has stored it. The log ignores one that is repeated.
    private readonly List<RunReport> _usage = [];
    private (long Number, int Reports)? _sentUsage;

    /// <summary>Whether the log still lacks the usage of a canceled run.</summary>
    internal bool OwesUsage => _stopping.Count > 0 || _usage.Count > 0;

    /// <summary>Notes that a user has canceled an attempt of this agent, before it is closed.</summary>
    internal void OnCanceled(ActivityId activity, Attempt attempt)
    {
        if (state.Views.Protocol >= ProtocolVersion.CanceledUsage
            && _runs.GetValueOrDefault(activity) is { State: not ActivityState.Assigned, Order.Reuse: null } run
            && run.Attempt == attempt)
        {
            _stopping[(activity, run.Order.Attempt)] = attempt;
        }
    }

    private void OnStopped(ActivityId activity, Attempt run, RunFigures? used)
    {
        if (_stopping.Remove((activity, run), out Attempt attempt) && used is { RunMicros: > 0 }
            && _usage.Count < MaxUsageReports)
        {
            _usage.Add(new RunReport(activity, attempt, ActivityState.Running) { Used = used });
        }
    }

    // The run ended by itself just as it was canceled.
    private void OnStopped(RunResult result) => OnStopped(result.Activity, result.Attempt, result.Outcome switch
    {
        ActivityOutcome.Succeeded succeeded => succeeded.Figures,
        ActivityOutcome.Failed failed => failed.Figures,
        _ => null,
    });

    private void ReportUsage(MemberKey self, Instant now, Outbox outbox)
    {
        AppendKey key = new(AppendPurpose.Progress);
        if (_usage.Count > 0 && !appends.IsInFlight(key, now))
        {
            List<RunReport> reports = _batcher.Take(_usage.Take(MaxResults), []);
            _sentUsage = (appends.TryAppend(key, new LogEntry.Running(self, reports), now, outbox), reports.Count);
        }
    }

    private void OnUsageAnswered(long number, AppendOutcome outcome)
    {
        if (_sentUsage is var (sent, reports) && sent == number)
        {
            _sentUsage = null;
            bool isDone = outcome is AppendOutcome.Stored or AppendOutcome.Refused { IsTooLarge: true };
            _usage.RemoveRange(0, isDone ? reports : 0);
        }
    }
}
