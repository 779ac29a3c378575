using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

/// <summary>The latest run times or memory peaks of one kind of activity, and the model that they give.</summary>
internal sealed class SampleWindow
{
    /// <summary>How many runs count. With this many, the 95th percentile ignores one outlier.</summary>
    internal const int Capacity = 40;

    private readonly Queue<SizeModel.Sample> _samples = new();
    private SizeModel? _model;

    /// <summary>Null without runs. It is fitted on demand, because short runs end faster than anyone asks.</summary>
    internal SizeModel? Model => _model ??= SizeModel.Of(_samples);

    internal bool IsEmpty => _samples.Count == 0;

    /// <summary>The model if it <see cref="SizeModel.Grows"/>. Runs with like inputs are not fitted for this.</summary>
    internal SizeModel? GrowingModel
    {
        get
        {
            if (_model is null)
            {
                (long least, long most) = (long.MaxValue, 0);
                foreach ((long bytes, _, _) in _samples)
                {
                    (least, most) = bytes > 0 ? (Math.Min(least, bytes), Math.Max(most, bytes)) : (least, most);
                }

                if (!SizeModel.AreApart(least, most))
                {
                    return null;
                }
            }

            return Model is { Grows: true } growing ? growing : null;
        }
    }

    internal void Add(SizeModel.Sample sample)
    {
        if (_samples.Count == Capacity)
        {
            _samples.Dequeue();
        }

        _samples.Enqueue(sample);
        _model = null;
    }

    internal void Save(SnapshotWriter to, bool hasSizes) => to.AddEach(_samples, sample =>
    {
        to.Add(sample.Value);
        if (hasSizes)
        {
            to.Add(sample.InputBytes).Add(sample.IsLowerBound);
        }
    });

    internal void Load(SnapshotReader from, bool hasSizes) => from.Each(() =>
    {
        long value = from.Int64();
        Add(hasSizes ? new(from.Int64(), value, from.Flag()) : new(0, value));
    });
}
