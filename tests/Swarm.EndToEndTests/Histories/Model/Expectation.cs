using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.EndToEndTests.Histories;

/// <summary>What the reference expects of one round.</summary>
/// <param name="Activities">By name, without the generators of blocks.</param>
/// <param name="Read">The activities whose outputs another one reads.</param>
internal sealed record Expectation(IReadOnlyDictionary<string, Outcome> Activities, IReadOnlySet<string> Read)
{
    internal ActivityState State => new[] { ActivityState.Failed, ActivityState.Canceled }.FirstOrDefault(
        state => Activities.Values.Any(outcome => outcome.State == state && outcome.Step.Hook is null),
        ActivityState.Completed);

    internal int Exit => State switch
    {
        ActivityState.Completed => ExitCode.Done,
        ActivityState.Canceled => ExitCode.Canceled,
        _ => ExitCode.Failed,
    };

    /// <summary>The results folder.</summary>
    internal FileTree Results => FileTree.Merge(Activities
        .Where(one => one.Value.IsCompleted && !one.Value.Step.IsIntermediate && !Read.Contains(one.Key))
        .Select(one => one.Value.Outputs.Under(one.Key)));
}
