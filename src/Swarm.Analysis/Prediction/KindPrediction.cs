namespace Swarm.Analysis.Prediction;

/// <summary>What the owner's latest runs of a kind of activity showed, in this and earlier campaigns.</summary>
public sealed record KindPrediction
{
    /// <summary>A campaign with fewer runs of a kind is judged by those of other campaigns.</summary>
    internal const int EnoughRuns = 5;

    internal KindPrediction(SizeModel? time, SizeModel? memory) => (Time, Memory) = (time, memory);

    /// <summary>Their run times, on an agent of speed 1; null if none is known.</summary>
    internal SizeModel? Time { get; }

    /// <summary>Their peak memory; null if none was measured.</summary>
    internal SizeModel? Memory { get; }

    /// <summary>The 95th percentile of their run times, whatever their inputs; 0 if none is known.</summary>
    internal long HighMicros => Time?.At(0).Seen ?? 0;

    /// <summary>The same for their peak memory.</summary>
    internal long HighMemoryBytes => Memory?.At(0).Seen ?? 0;
}
