using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.EndToEndTests.Histories;

/// <summary>What the reference expects of one round.</summary>
/// <param name="Activities">By name, without the generators of blocks.</param>
/// <param name="Read">What is read: an activity's name for all its outputs, or <c>NAME/OUTPUT</c>.</param>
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
        .Where(one => one.Value.IsCompleted && !one.Value.Step.IsIntermediate)
        .Select(one => one.Value.Step.SavedIn is { } folder
            ? one.Value.Outputs.Under(folder) : Unread(one.Key, one.Value.Outputs).Under(one.Key)));

    private FileTree Unread(string name, FileTree outputs) => new(
        outputs.Entries.Where(entry => !Read.Contains(name) && !Read.Contains($"{name}/{entry.Key.Split('/')[0]}")));
}
