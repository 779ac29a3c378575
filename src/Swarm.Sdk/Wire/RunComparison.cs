using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Tells whether the results of activities that the current run did not reach are outdated.</summary>
/// <param name="now">The current run.</param>
/// <param name="then">The earlier run.</param>
/// <param name="leftOut">The activities that <c>--until</c> left out of the current run.</param>
internal sealed class RunComparison(RunResults now, RunResults then, IReadOnlySet<string> leftOut)
{
    private readonly ILookup<int, ActivitySummary> _absentChildren = then.Activities
        .Where(one => now.Find(one.Name) is null)
        .SelectMany(one => one.Parents, (one, parent) => (one, parent)).ToLookup(edge => edge.parent, edge => edge.one);

    private HashSet<string>? _pending;
    private HashSet<string>? _changed;

    /// <summary>Whether the runs use what release 0.2.0 lacked, whose programs expect earlier files to stay.</summary>
    internal bool IsOfPipeline => then.HasPlaces || leftOut.Count > 0;

    /// <summary>Whether an activity is missing only because the current run stopped before it, or its block.</summary>
    internal bool IsPending(string activity) => (_pending ??= FindPending()).Contains(activity);

    /// <summary>Whether something that a missing activity depends on has failed, or has other outputs now.</summary>
    internal async Task<bool> HasOtherInputsAsync(string activity, CancellationToken cancellationToken) =>
        (_changed ??= await FindChangedAsync(cancellationToken).ConfigureAwait(false)).Contains(activity);

    internal static bool HasFailed(ActivitySummary activity) =>
        activity.State.IsFinal() && activity.State != ActivityState.Completed;

    internal static bool IsBlock(ActivitySummary activity) => activity.Plugin == Expansion.Plugin;

    private HashSet<string> FindPending()
    {
        IEnumerable<ActivitySummary> stopped = then.Activities.Where(IsBlock)
            .Where(one => leftOut.Contains(one.Name) || (now.Find(one.Name) is { } current && HasFailed(current)));
        return [.. leftOut, .. AbsentBelow(stopped, IsBlock)];
    }

    private async Task<HashSet<string>> FindChangedAsync(CancellationToken cancellationToken)
    {
        List<ActivitySummary> changed = [];
        foreach (ActivitySummary earlier in then.Activities.Where(one => _absentChildren.Contains(one.Index)))
        {
            if (now.Find(earlier.Name) is { } current
                && (HasFailed(current) || await DifferAsync(earlier, current, cancellationToken).ConfigureAwait(false)))
            {
                changed.Add(earlier);
            }
        }

        return AbsentBelow(changed, _ => true);
    }

    private async Task<bool> DifferAsync(
        ActivitySummary earlier, ActivitySummary current, CancellationToken cancellationToken)
    {
        if (current.State != ActivityState.Completed)
        {
            return false;
        }

        DataPlaces old = await then.OutputsAsync(earlier, cancellationToken).ConfigureAwait(false);
        DataPlaces made = await now.OutputsAsync(current, cancellationToken).ConfigureAwait(false);
        return !old.Files.Select(file => (file.Path, file.Digest)).ToHashSet()
            .SetEquals(made.Files.Select(file => (file.Path, file.Digest)));
    }

    private HashSet<string> AbsentBelow(IEnumerable<ActivitySummary> first, Func<ActivitySummary, bool> passesOn)
    {
        HashSet<string> found = [];
        Stack<ActivitySummary> open = new(first);
        while (open.TryPop(out ActivitySummary? parent))
        {
            foreach (ActivitySummary child in _absentChildren[parent.Index].Where(one => found.Add(one.Name)))
            {
                if (passesOn(child))
                {
                    open.Push(child);
                }
            }
        }

        return found;
    }
}
