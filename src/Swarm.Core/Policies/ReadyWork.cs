namespace Swarm.Core.Policies;

/// <summary>A ready activity, as policies see it.</summary>
/// <param name="Graph">Its campaign's DAG.</param>
/// <param name="Index">Its index.</param>
/// <param name="ReadySequence">The sequence number of the entry that made it ready.</param>
internal sealed record ReadyWork(CampaignGraph Graph, int Index, ulong ReadySequence)
{
    internal ActivityId Id => new(Graph.Id, Index);

    internal ActivitySpec Spec { get; init; } = Graph.Activities[Index];

    /// <summary>When it became ready, in broker time.</summary>
    internal long ReadyMicros { get; init; }

    /// <summary>The holder of each input, computed on demand.</summary>
    internal Func<IReadOnlyList<AgentId>> Holders { get; init; } = () => [];

    /// <summary>Its declared run time at speed 1; one second if none is declared.</summary>
    internal long ExpectedMicros => MicrosOf(Spec);

    /// <summary>An activity's declared run time at speed 1; one second if none is declared.</summary>
    internal static long MicrosOf(ActivitySpec spec) =>
        spec.ExpectedTime is { } expected ? (long)expected.TotalMicroseconds : 1_000_000;
}
