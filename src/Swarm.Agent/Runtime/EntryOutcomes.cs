using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>
/// Remembers which of the recent log entries had no effect, and why. An entry may be applied before its author gets the
/// acknowledgement with its sequence number. Only for the event loop.
/// </summary>
internal sealed class EntryOutcomes
{
    /// <summary>How many ignored entries are remembered.</summary>
    internal const int Capacity = 4096;

    private readonly Queue<(ulong First, ulong Last, string Reason)> _ignored = new();
    private ulong _read;
    private ulong _forgotten;

    /// <summary>The last entry that the core has passed. Any thread may read it.</summary>
    internal ulong LastRead => Volatile.Read(ref _read);

    /// <summary>Follows one step of the core.</summary>
    internal void OnStep(AgentInput input, IReadOnlyList<Effect> effects)
    {
        if (input is AgentInput.SnapshotLoaded loaded)
        {
            _read = _forgotten = loaded.Image.Sequence;
        }

        if (input is not AgentInput.LogEntryRead entry)
        {
            return;
        }

        // The reader of the log drops malformed entries. It also skips the parts of campaigns, for which nobody waits.
        if (entry.Sequence > _read + 1)
        {
            Add(_read + 1, entry.Sequence - 1, "the agents could not read it; their logs have the reason");
        }

        _read = entry.Sequence;
        foreach (Effect effect in effects)
        {
            if (effect is Effect.Observe { Event: AgentEvent.EntryIgnored ignored })
            {
                Add(entry.Sequence, entry.Sequence, ignored.Why);
            }
        }
    }

    /// <summary>The outcome of an entry that the core has passed.</summary>
    internal WriteOutcome Of(ulong sequence)
    {
        if (sequence <= _forgotten)
        {
            return new WriteOutcome.Unknown("this agent does not remember its outcome", sequence);
        }

        string? reason = _ignored.FirstOrDefault(one => one.First <= sequence && sequence <= one.Last).Reason;
        return reason is null ? new WriteOutcome.Applied() : new WriteOutcome.Ignored(reason);
    }

    private void Add(ulong first, ulong last, string reason)
    {
        if (_ignored.Count == Capacity)
        {
            _forgotten = _ignored.Dequeue().Last;
        }

        _ignored.Enqueue((first, last, reason));
    }
}
