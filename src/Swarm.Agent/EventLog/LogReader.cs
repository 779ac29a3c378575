using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream.Models;
using Polly;
using Polly.Retry;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;

namespace Swarm.Agent.EventLog;

/// <summary>
/// Reads the log in order, each entry once, across broker outages. Malformed entries are counted and skipped; all
/// agents skip the same ones, because the decision depends only on the bytes.
/// </summary>
/// <remarks>
/// Sequences must be consecutive, counting skipped entries and the parts of campaigns. Refused and duplicate appends
/// take no sequence. A log may start after 1 if its stream was emptied before the swarm was founded in it.
/// </remarks>
internal sealed class LogReader(
    BrokerConnection broker, LogStreams streams, LogSubjects subjects, PoolOptions options, ILogger log)
{
    /// <summary>
    /// The code of an error that only a new start cures. The agent exits with 3, after which systemd restarts it; the
    /// broker's codes would make that 78.
    /// </summary>
    internal const ErrorCode StartAgain = ErrorCode.NotReady;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly ResiliencePipeline _untilAnswered = new ResiliencePipelineBuilder { TimeProvider = broker.Time }
        .AddRetry(new RetryStrategyOptions
        {
            ShouldHandle = attempt => new(attempt.Outcome.Exception is { } error && BrokerErrors.IsTransient(error)),
            Delay = s_pause,
            MaxRetryAttempts = int.MaxValue,
            OnRetry = retry =>
            {
                broker.ThrowIfDisposed();
                Log.ReadingWaits(log, retry.Outcome.Exception!.Message);
                return default;
            },
        }).Build();

    private long _malformed;

    /// <summary>How many entries could not be read.</summary>
    internal long Malformed => Interlocked.Read(ref _malformed);

    /// <summary>The last valid snapshot that was read. The log may be trimmed below it.</summary>
    internal ulong LastSnapshot { get; set; }

    /// <summary>The last request for a snapshot that was read, valid or not.</summary>
    internal ulong LastSnapshotRequest { get; private set; }

    // On an external broker a start would found an empty log in place of one that is being restored.
    private ErrorCode LostLogCode => options.Url is null ? StartAgain : ErrorCode.BrokerRefused;

    /// <summary>Follows the log after a sequence.</summary>
    /// <exception cref="SwarmException">The log is gone, or has lost entries.</exception>
    internal async IAsyncEnumerable<AgentInput> ReadAsync(
        ulong after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        StreamState start = await RetryAsync(streams.StateAsync, cancellationToken);
        if (start.LastSeq < after)
        {
            throw new SwarmException(
                LostLogCode,
                $"the log ends at entry {start.LastSeq}, but {after} was read before: the broker lost entries; restart "
                + "the agent to replay the log");
        }

        bool caughtUp = start.Messages == 0 || start.LastSeq == after;
        if (caughtUp)
        {
            yield return new AgentInput.CaughtUp();
        }

        // Set while the log starts after 1 and no founding entry has shown that nothing of this swarm came before.
        ulong missingHead = 0;
        ulong last = after == 0 && start.Messages == 0 ? start.LastSeq : after;
        await using OrderedReader source = new(broker, subjects.Stream, "log", last);
        await RetryAsync(stop => source.OpenAsync(stop).AsTask(), cancellationToken);
        while (true)
        {
            Delivery msg = await NextAsync(source, last, cancellationToken);
            if (last == 0)
            {
                missingHead = msg.Sequence - 1;
            }
            else if (msg.Sequence > last + 1)
            {
                await RequireNotOvertakenAsync(last, msg, cancellationToken);
                RequireAccepted(last + 1, msg.Sequence - 1);
            }

            last = msg.Sequence;
            if (await ReadEntryAsync(msg, cancellationToken) is { } entry)
            {
                if (missingHead > 0 && entry.Event is LogEntry.Founded)
                {
                    Log.GapAccepted(log, 1, missingHead, "the swarm was founded after them");
                    missingHead = 0;
                }

                LastSnapshotRequest = entry.Event is LogEntry.SnapshotRequested ? last : LastSnapshotRequest;
                yield return entry;
            }

            // A consumer on a lagging replica has nothing pending before the end, so only accepted gaps rely on that.
            bool atEnd = msg.Sequence >= start.LastSeq || (msg.Pending == 0 && options.AcceptGapsUpTo > 0);
            if (atEnd && missingHead > 0)
            {
                RequireAccepted(1, missingHead);
                missingHead = 0;
            }

            if (atEnd && !caughtUp)
            {
                caughtUp = true;
                yield return new AgentInput.CaughtUp();
            }
        }
    }

    // A jump is only passed on if the stream's leader confirms it: a consumer on a recovering replica may skip entries.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Delivery> NextAsync(OrderedReader source, ulong last, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                Delivery next = await source.NextAsync(cancellationToken);
                if (next.Sequence == last + 1
                    || (next.Sequence > last && await GetAsync(last + 1, cancellationToken) is null))
                {
                    return next;
                }

                await Task.Delay(s_pause, broker.Time, cancellationToken);
                await source.RestartAsync(last, $"it delivered entry {next.Sequence} out of order", cancellationToken);
            }
        }
        catch (NatsException e)
        {
            throw LogLost(e.Message, e);
        }
    }

    // A trimmed log starts with the entry of a snapshot.
    private async Task RequireNotOvertakenAsync(ulong last, Delivery next, CancellationToken cancellationToken)
    {
        if (subjects.IsSnapshot(next.Subject)
            && (await RetryAsync(streams.StateAsync, cancellationToken)).FirstSeq >= next.Sequence)
        {
            throw new SwarmException(
                StartAgain,
                $"the log was trimmed up to entry {next.Sequence} while this agent was at entry {last}: start it "
                + "again, and it continues from a snapshot");
        }
    }

    private void RequireAccepted(ulong first, ulong last)
    {
        if (last > (ulong)Math.Max(0, options.AcceptGapsUpTo))
        {
            string which = first == last ? $"entry {first} is" : $"entries {first} to {last} are";
            throw new SwarmException(
                ErrorCode.BrokerRefused,
                $"the log has a gap: {which} missing from stream {subjects.Stream}; restore the broker's store from a "
                + $"backup, or set pool.acceptGapsUpTo={last} on every agent to continue with what is left");
        }

        Log.GapAccepted(log, first, last, "pool.acceptGapsUpTo allows it");
    }

    private Task<ReadOnlyMemory<byte>?> GetAsync(ulong sequence, CancellationToken cancellationToken) => RetryAsync(
        stop => streams.GetMessageAsync(subjects.Stream, new StreamMsgGetRequest { Seq = sequence }, stop),
        cancellationToken);

    private async ValueTask<AgentInput.LogEntryRead?> ReadEntryAsync(Delivery msg, CancellationToken cancellationToken)
    {
        ulong sequence = msg.Sequence;
        if (!subjects.TryAuthor(msg.Subject, out AgentId author))
        {
            return Skip(msg, "its subject names no agent");
        }

        try
        {
            DecodedEntry read = LogEntryCodec.Decode(msg.Data);
            if (read is DecodedEntry.InParts campaign)
            {
                read = LogEntryCodec.Decode(campaign, await AssemblePartsAsync(sequence, campaign, cancellationToken));
            }

            return read is DecodedEntry.Complete complete
                ? new AgentInput.LogEntryRead(sequence, author, msg.Micros, complete.Entry)
                : null;
        }
        catch (Exception e) when (e is FormatException or SwarmException { Code: not ErrorCode.BrokerRefused })
        {
            return Skip(msg, e.Message);
        }
    }

    // Earlier entries are immutable and the same for all agents, so all agree on whether a campaign is complete.
    private async Task<ReadOnlyMemory<byte>> AssemblePartsAsync(
        ulong sequence, DecodedEntry.InParts campaign, CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte> bytes = new();
        foreach (ulong part in campaign.Sequences)
        {
            if (part == 0 || part >= sequence)
            {
                throw new FormatException($"it names entry {part} as a part, which does not precede it");
            }

            if (part < LastSnapshot)
            {
                throw new FormatException($"its part, entry {part}, precedes the last snapshot");
            }

            ReadOnlyMemory<byte> found = await GetAsync(part, cancellationToken) ?? throw Gone(part);
            if (LogEntryCodec.Decode(found) is not DecodedEntry.Part { Content: var content }
                || bytes.WrittenCount + content.Length > campaign.SizeBytes)
            {
                throw new FormatException($"entry {part} is not a part of its campaign");
            }

            bytes.Write(content.Span);
        }

        return bytes.WrittenMemory;
    }

    private Exception Gone(ulong part) => part <= (ulong)Math.Max(0, options.AcceptGapsUpTo)
        ? new FormatException($"its part, entry {part}, is missing")
        : LogLost($"entry {part} is gone");

    private AgentInput.LogEntryRead? Skip(Delivery msg, string reason)
    {
        Interlocked.Increment(ref _malformed);
        Log.EntryMalformed(log, msg.Sequence, Printable.Of(msg.Subject), Printable.Of(reason, 300));
        return null;
    }

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        try
        {
            return await _untilAnswered.ExecuteAsync(async token => await request(token), cancellationToken);
        }
        catch (NatsException e)
        {
            throw LogLost(e.Message, e);
        }
    }

    private SwarmException LogLost(string why, Exception? cause = null) => new(
        LostLogCode,
        $"cannot continue reading the log: {why}; restart the agent to replay it. This is expected after a restore",
        cause);
}
