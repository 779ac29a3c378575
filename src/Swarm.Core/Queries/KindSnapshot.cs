namespace Swarm.Core.Queries;

/// <summary>A kind's latest runs, oldest first. Times are at speed 1.</summary>
public sealed class KindSnapshot
{
    internal KindSnapshot(SizeModel? time, SizeModel? memory) => (Time, Memory) = (SamplesOf(time), SamplesOf(memory));

    public IReadOnlyList<(long InputBytes, long Value, bool IsLowerBound)> Time { get; }

    public IReadOnlyList<(long InputBytes, long Value, bool IsLowerBound)> Memory { get; }

    private static (long, long, bool)[] SamplesOf(SizeModel? model) =>
        [.. (model?.Samples ?? []).Select(one => (one.InputBytes, one.Value, one.IsLowerBound))];
}
