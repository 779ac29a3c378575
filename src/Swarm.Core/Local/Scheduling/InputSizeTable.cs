using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// The sizes of files and folders at other agents (<c>AGENT://</c> inputs). The holder is asked when this agent first
/// bids for an activity that reads one, and again when the answer is old or missing.
/// </summary>
internal sealed class InputSizeTable(ReplicatedState state)
{
    /// <summary>
    /// Size queries are numbered from here, so that they do not collide with the data requests of runs.
    /// </summary>
    internal const long FirstNumber = 1L << 62;

    private const int MaxEntries = 16_384;
    private const int MaxQueriesAtOnce = 64;
    private const long AnswerMicros = 500_000;
    private const long FirstRetryMicros = 1_000_000;
    private const long RefreshMicros = 60_000_000;

    private readonly Dictionary<DataRef.At, Entry> _entries = [];
    private readonly Dictionary<long, Entry> _byNumber = [];
    private readonly List<Entry> _due = [];
    private long _number = FirstNumber;

    /// <summary>The size that the holder reported; null while it has not.</summary>
    internal long? SizeOf(DataRef.At input) => _entries.GetValueOrDefault(input)?.SizeBytes;

    /// <summary>
    /// Schedules a query unless a recent one exists. An older agent is not asked: it would hash the whole input.
    /// </summary>
    /// <returns>Whether the first answer is still expected.</returns>
    internal bool Want(DataRef.At input, Instant now)
    {
        Entry? entry = _entries.GetValueOrDefault(input);
        if (entry is null || now >= entry.DueAt)
        {
            Member? holder = state.View.MembersAt(input.Place).FirstOrDefault(
                member => state.Views.Roster.ProtocolOf(member.Agent) >= ProtocolVersion.CampaignControls);
            if (holder is null || _due.Count >= MaxQueriesAtOnce)
            {
                return holder is not null && entry is null;
            }

            entry ??= Add(input, now);
            entry.Asked = holder.Agent;
            entry.DueAt = now.Plus(entry.WaitMicros);
            entry.WaitMicros = Math.Min(RefreshMicros, 2 * entry.WaitMicros);
            _due.Add(entry);
        }

        return entry.SizeBytes is null && now.Since(entry.FirstAskedAt) < AnswerMicros;
    }

    /// <summary>Sends the scheduled queries. Only a gateway asks for the size of its own paths.</summary>
    internal void Send(MemberKey self, Outbox outbox)
    {
        foreach (Entry entry in _due)
        {
            DataRequest request = new(entry.Number, null, entry.Input with { Digest = null }, 0) { IsSizeOnly = true };
            if (entry.Asked == self.Agent)
            {
                outbox.Add(new Effect.LookUpData(self, request));
            }
            else
            {
                outbox.Send(entry.Asked, new PeerMessage.DataQuery(request));
            }
        }

        _due.Clear();
    }

    /// <summary>Takes an answer from the agent that was asked.</summary>
    /// <returns>Whether it changed a size.</returns>
    internal bool OnReply(AgentId from, PeerMessage.DataReply reply, Instant now)
    {
        if (reply.Offer is not { } offer || !_byNumber.TryGetValue(reply.Number, out Entry? entry)
            || entry.Asked != from)
        {
            return false;
        }

        bool isNew = entry.SizeBytes != offer.SizeBytes;
        entry.SizeBytes = offer.SizeBytes;
        entry.DueAt = now.Plus(RefreshMicros);
        entry.WaitMicros = FirstRetryMicros;
        return isNew;
    }

    private Entry Add(DataRef.At input, Instant now)
    {
        if (_entries.Count >= MaxEntries)
        {
            _entries.Clear();
            _byNumber.Clear();
        }

        Entry entry = new(input, _number++) { FirstAskedAt = now };
        return _entries[input] = _byNumber[entry.Number] = entry;
    }

    /// <summary>One path, and the state of its query.</summary>
    private sealed class Entry(DataRef.At input, long number)
    {
        internal DataRef.At Input => input;

        internal long Number => number;

        internal AgentId Asked { get; set; }

        internal long? SizeBytes { get; set; }

        internal Instant FirstAskedAt { get; init; }

        internal Instant DueAt { get; set; }

        internal long WaitMicros { get; set; } = FirstRetryMicros;
    }
}
