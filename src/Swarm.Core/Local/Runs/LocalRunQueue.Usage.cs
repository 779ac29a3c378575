using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Runs;

// What canceled runs have used. The log has closed their attempts, so nothing waits for these reports.
internal sealed partial class LocalRunQueue
{
    private const int MaxUsageReports = 1 << 16;

    private readonly List<RunReport> _usage = [];
    private (long Number, List<RunReport> Reports)? _sentUsage;

    private void AddUsage(RunReport report)
    {
        if (state.Views.Protocol >= ProtocolVersion.CanceledUsage && _usage.Count < MaxUsageReports)
        {
            _usage.Add(report);
        }
    }

    private void ReportUsage(MemberKey self, Instant now, Outbox outbox)
    {
        if (_usage.Count == 0 || appends.IsInFlight(new AppendKey(AppendPurpose.Progress), now))
        {
            return;
        }

        List<RunReport> reports = _batcher.Take(_usage.Take(MaxResults), []);
        LogEntry.Running entry = new(self, reports);
        if (appends.TryAppend(new AppendKey(AppendPurpose.Progress), entry, now, outbox) is > 0 and long number)
        {
            _usage.RemoveRange(0, reports.Count);
            _sentUsage = (number, reports);
        }
    }

    private void OnUsageAnswered(long number, AppendOutcome outcome)
    {
        if (_sentUsage is var (sent, reports) && sent == number)
        {
            _sentUsage = null;
            bool isDone = outcome is AppendOutcome.Stored or AppendOutcome.Refused { IsTooLarge: true };
            _usage.AddRange(isDone ? [] : reports);
        }
    }
}
