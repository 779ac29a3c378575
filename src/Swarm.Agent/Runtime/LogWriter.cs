using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>Appends an entry, and waits until this agent has applied it. Thread-safe.</summary>
/// <remarks>
/// Each call has its own message id. The broker therefore stores an entry once, however often its acknowledgement is
/// lost, and takes a later call with the same entry for a new one. A caller that repeats an entry must pause first.
/// </remarks>
internal sealed class LogWriter(
    IEventLog eventLog, ICoreReader reader, EntryOutcomes outcomes, TimeProvider time, ILogger<LogWriter> logger)
{
    /// <summary>The pause before an append is repeated. Some fail at once, such as at a server that starts.</summary>
    internal static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private const int IdBytes = 12;

    private string? _lastRefusal;

    /// <summary>Appends an entry, and tells what became of it.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="limit">The time after which the outcome is unknown. An append in flight is still awaited.</param>
    /// <param name="cancellationToken">Ends the wait. The entry may still take effect.</param>
    internal Task<WriteOutcome> WriteAsync(LogEntry entry, TimeSpan limit, CancellationToken cancellationToken) =>
        WriteAsync(
            entry.GetType().Name, id => eventLog.AppendAsync(entry, id, cancellationToken), limit, cancellationToken);

    /// <summary>The same for a campaign, which may take several entries.</summary>
    internal Task<WriteOutcome> WriteAsync(
        CampaignDocument campaign, TimeSpan limit, CancellationToken cancellationToken) => WriteAsync(
            nameof(LogEntry.CampaignSubmitted),
            id => eventLog.SubmitAsync(campaign with { MessageId = id }, cancellationToken),
            limit,
            cancellationToken);

    private async Task<WriteOutcome> WriteAsync(
        string kind, Func<string, ValueTask<AppendOutcome>> append, TimeSpan limit, CancellationToken cancellationToken)
    {
        (string id, long began) = (RandomBytes.NewHex(IdBytes), time.GetTimestamp());
        ulong readBefore = outcomes.LastRead;
        AppendOutcome outcome = await append(id);
        while (outcome is AppendOutcome.Unknown && time.GetElapsedTime(began) < limit)
        {
            await Task.Delay(RetryDelay, time, cancellationToken);
            outcome = await append(id);
        }

        switch (outcome)
        {
            case AppendOutcome.Stored stored when stored.Sequence <= readBefore:
                // The entry that this agent applied at that sequence is another one. Its reader will soon end it.
                return new WriteOutcome.Unknown(
                    "the log was restored, so this agent must start again", stored.Sequence);
            case AppendOutcome.Stored stored:
                Volatile.Write(ref _lastRefusal, null);
                return await WhenAppliedAsync(stored.Sequence, limit - time.GetElapsedTime(began), cancellationToken);
            case AppendOutcome.Refused refused:
                // A full disk refuses every entry for the same reason, which is logged once.
                if (Interlocked.Exchange(ref _lastRefusal, refused.Message) != refused.Message)
                {
                    Log.EntryRefused(logger, kind, Printable.Of(refused.Message, 400));
                }

                return new WriteOutcome.Refused(
                    refused.IsTooLarge ? ErrorCode.BrokerRefused : refused.Code, refused.Message, refused.IsTooLarge);
            case AppendOutcome.Unknown unknown:
                return new WriteOutcome.Unknown($"the broker did not answer in time ({unknown.Message})", 0);
            default:
                throw Invariant.Unreachable(outcome);
        }
    }

    private async Task<WriteOutcome> WhenAppliedAsync(
        ulong sequence, TimeSpan limit, CancellationToken cancellationToken)
    {
        WriteOutcome? outcome = null;
        try
        {
            await reader.WaitAsync(
                core =>
                {
                    outcome = core.Queries.AppliedSequence >= sequence ? outcomes.Of(sequence) : null;
                    return outcome is not null;
                },
                limit > RetryDelay ? limit : RetryDelay,
                cancellationToken);
            return outcome ?? new WriteOutcome.Unknown("this agent has not caught up yet", sequence);
        }
        catch (ChannelClosedException)
        {
            return new WriteOutcome.Unknown("this agent is stopping", sequence);
        }
    }
}
