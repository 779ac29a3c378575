namespace Swarm.Core.Scheduling.Policies;

/// <summary>An activity that can run, as policies see it.</summary>
/// <param name="Graph">The graph it belongs to.</param>
/// <param name="Index">Which activity of it.</param>
/// <param name="ReadySequence">The sequence of the entry by which it became ready.</param>
internal sealed record ReadyWork(CampaignGraph Graph, int Index, ulong ReadySequence)
{
    /// <summary>The activity.</summary>
    internal ActivityId Id => new(Graph.Id, Index);

    /// <summary>What its author said.</summary>
    internal ActivitySpec Spec { get; init; } = Graph.Activities[Index];

    /// <summary>Who holds its inputs, each input by itself; asked by the policies that want to know.</summary>
    internal Func<IReadOnlyList<AgentId>> Holders { get; init; } = () => [];

    /// <summary>How long its author expects it to run at speed 1; a second when nobody said.</summary>
    internal long ExpectedMicros => MicrosOf(Spec);

    /// <summary>How long an activity is expected to run at speed 1 by its author.</summary>
    internal static long MicrosOf(ActivitySpec spec) =>
        spec.ExpectedTime is { } expected ? (long)expected.TotalMicroseconds : 1_000_000;
}
