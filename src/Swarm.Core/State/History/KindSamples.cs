using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

/// <summary>The latest runs of one kind of activity that succeeded, or were killed for memory or time.</summary>
internal sealed class KindSamples
{
    // A hundred days, so that a time can be multiplied by a speed without overflow.
    private const long MaxMicros = 1L << 43;

    private readonly SampleWindow _micros = new();
    private readonly SampleWindow _memoryBytes = new();

    /// <summary>Their run times at speed 1; null if all were killed for memory.</summary>
    internal SizeModel? Time => _micros.Model;

    /// <summary>The same if the time depends on the size of the input; otherwise null.</summary>
    internal SizeModel? GrowingTime => _micros.GrowingModel;

    /// <summary>Their peak memory; null if none was measured.</summary>
    internal SizeModel? Memory => _memoryBytes.Model;

    /// <summary>Whether their peak memory depends on the size of the input.</summary>
    internal bool DoesMemoryGrow => _memoryBytes.GrowingModel is not null;

    /// <summary>Adds a run. A killed one has only the figure for which it was killed, and 0 for the other.</summary>
    internal void Add(long inputBytes, long micros, long peakMemoryBytes, bool isKilled)
    {
        if (micros > 0 || !isKilled)
        {
            _micros.Add(new(inputBytes, Math.Clamp(micros, 0, MaxMicros), isKilled));
        }

        if (peakMemoryBytes > 0)
        {
            _memoryBytes.Add(new(inputBytes, peakMemoryBytes, isKilled));
        }
    }

    internal void Save(SnapshotWriter to, bool hasSizes)
    {
        _micros.Save(to, hasSizes);
        to.AddOptional(_memoryBytes.IsEmpty ? null : _memoryBytes, bytes => bytes.Save(to, hasSizes));
    }

    internal void Load(SnapshotReader from, bool hasSizes)
    {
        _micros.Load(from, hasSizes);
        if (from.Flag())
        {
            _memoryBytes.Load(from, hasSizes);
        }
    }
}
