using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Model.Scheduling;

namespace Swarm.Agent.Advising;

/// <summary>
/// Calls the model while this agent is the adviser, one call at a time and beside the event loop. Each call is in the
/// log before the next begins, because the log keeps the budget.
/// </summary>
internal sealed class AdviserRunner(
    AgentOptions options,
    ICoreReader reader,
    LogWriter log,
    PolicyJournal journal,
    TimeProvider time,
    ILogger<AdviserRunner> logger)
{
    private const string Unlogged = "the log did not accept the answer in time";

    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_writeLimit = TimeSpan.FromSeconds(5);

    /// <summary>Advises until it is canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        QueueAdviser adviser = new(options.Adviser, time);
        using PeriodicTimer timer = new(s_period, time);
        ulong reported = 0;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            (QueueSnapshot? queue, long micros) = await reader.QueryAsync(
                (core, now) => (
                    core.IsWorking && core.Queries.AppliedSequence >= reported
                        ? core.Queries.Policy.DescribeQueue(options.Id, now) : null,
                    core.Queries.EstimateBrokerMicros(now)),
                cancellationToken);
            if (queue is not null && adviser.IsDue(queue, micros))
            {
                long began = time.GetTimestamp();
                (LogEntry.QueueAdvised entry, string detail) = await adviser.AskAsync(queue, micros, cancellationToken);
                journal.Add(PolicyCalls.Of(
                    AnswerRecords.Write(options.Adviser, queue, entry, detail, time.GetElapsedTime(began))));
                if (entry.Problem.Length > 0)
                {
                    Log.NoAdvice(logger, detail);
                }
                else
                {
                    Log.Advised(logger, entry.Decisions.Count, queue.WaitingCount);
                }

                reported = await AppendAsync(entry, timer, cancellationToken);
            }
        }
    }

    // Returns the sequence number that this agent has yet to apply, or 0.
    private async Task<ulong> AppendAsync(
        LogEntry.QueueAdvised entry, PeriodicTimer timer, CancellationToken cancellationToken)
    {
        while (true)
        {
            WriteOutcome outcome = await log.WriteAsync(entry, s_writeLimit, cancellationToken);
            if (outcome is not (WriteOutcome.Refused or WriteOutcome.Unknown { Sequence: 0 }))
            {
                return (outcome as WriteOutcome.Unknown)?.Sequence ?? 0;
            }

            // By the time that the log is back the advice may be stale, but the call still counts.
            if (entry.Problem.Length == 0)
            {
                journal.Add(new PolicyCalls(PolicyCalls.Model, 0, 1, Unlogged));
            }

            entry = entry with { Decisions = [], Problem = Unlogged };
            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }
}
