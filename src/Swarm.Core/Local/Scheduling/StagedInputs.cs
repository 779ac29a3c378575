namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// The inputs that recent runs at this agent have read, and that are therefore in its content store. The core is not
/// told of evictions, so an entry expires. A wrong entry only makes one bid too low.
/// </summary>
internal sealed class StagedInputs
{
    /// <summary>An input counts as cached for this long after its last use, by the broker's clock.</summary>
    internal const long MaxAgeMicros = 3_600_000_000;

    private const int MaxEntries = 65_536;

    private readonly Dictionary<Key, (long UsedMicros, long? SizeBytes)> _entries = [];

    /// <summary>Records a use, with the input's size if it is known.</summary>
    internal void Add(Key input, long? sizeBytes, long brokerMicros)
    {
        if (_entries.Count >= MaxEntries && !_entries.ContainsKey(input))
        {
            _entries.Clear();
        }

        _entries[input] = (brokerMicros, sizeBytes);
    }

    /// <summary>Whether an input is cached. One whose size has changed since its last use is not.</summary>
    internal bool Has(Key input, long? sizeBytes, long brokerMicros) =>
        _entries.TryGetValue(input, out (long UsedMicros, long? SizeBytes) entry)
        && brokerMicros - entry.UsedMicros < MaxAgeMicros
        && (entry.SizeBytes ?? sizeBytes) == (sizeBytes ?? entry.SizeBytes);

    /// <summary>Identifies an input across campaigns.</summary>
    /// <param name="At">A path at an agent; null for an activity's output.</param>
    /// <param name="Manifest">The digest of the output's manifest.</param>
    /// <param name="Path">The part of the output that is read.</param>
    internal readonly record struct Key(DataRef.At? At, Digest Manifest = default, string Path = "");
}
