using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;

namespace Swarm.Agent.EventLog;

/// <summary>Finds the entries about snapshots without reading the rest of the log.</summary>
/// <remarks>Every method throws <c>NatsException</c> if the broker refuses or does not reply.</remarks>
internal sealed class SnapshotEntries(BrokerConnection broker, LogStreams streams, LogSubjects subjects)
{
    private const int MaxEntries = 4_096;

    /// <summary>The sequence of the log's first entry; 0 if it is empty.</summary>
    internal async Task<ulong> FirstSequenceAsync(CancellationToken cancellationToken) =>
        await streams.StateAsync(cancellationToken) is { Messages: > 0 } state ? state.FirstSeq : 0;

    /// <summary>The first requests for snapshots from a sequence on.</summary>
    internal Task<List<AgentInput.LogEntryRead>> RequestsAsync(
        ulong from, int count, CancellationToken cancellationToken) =>
        ReadAsync(subjects.Snapshots, from - 1, count, cancellationToken);

    /// <summary>The first signatures of snapshots after a sequence.</summary>
    internal Task<List<AgentInput.LogEntryRead>> SignaturesAsync(ulong after, CancellationToken cancellationToken) =>
        ReadAsync(subjects.SnapshotSignatures, after, MaxEntries, cancellationToken);

    private async Task<List<AgentInput.LogEntryRead>> ReadAsync(
        string filter, ulong after, int count, CancellationToken cancellationToken)
    {
        List<AgentInput.LogEntryRead> entries = [];
        if (after >= (await streams.StateAsync(cancellationToken)).LastSeq)
        {
            return entries;
        }

        await using OrderedReader source = new(broker, subjects.Stream, "log", after, filter);
        for (ulong left = Math.Min((ulong)count, await source.OpenAsync(cancellationToken)); left > 0; left--)
        {
            Delivery next = await broker.SendAsync(source.NextAsync, BrokerConnection.ApiTimeout, cancellationToken);
            if (subjects.TryAuthor(next.Subject, out AgentId author) && TryDecode(next.Data) is { } entry)
            {
                entries.Add(new AgentInput.LogEntryRead(next.Sequence, author, next.Micros, entry));
            }
        }

        return entries;
    }

    private static LogEntry? TryDecode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return (LogEntryCodec.Decode(bytes) as DecodedEntry.Complete)?.Entry;
        }
        catch (Exception malformed) when (malformed is FormatException or SwarmException)
        {
            return null;
        }
    }
}
