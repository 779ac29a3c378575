using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Makes the saved files of each activity newer than those of its ancestors. It compares only the times in the folder,
/// so it does not matter which results were reused, or whether the hosts' clocks differ.
/// </summary>
/// <remarks>An activity's ancestors must be added before it, or for the same <see cref="Apply"/>.</remarks>
/// <param name="client">The client.</param>
/// <param name="campaign">The campaign's id.</param>
internal sealed class ResultOrder(SwarmClient client, string campaign)
{
    private const int PageSize = 1000;

    // The parents of other activities may still change.
    private static readonly ActivityState[] s_final = [.. Enum.GetValues<ActivityState>().Where(one => one.IsFinal())];

    private readonly Dictionary<int, IReadOnlyList<int>> _parents = [];
    private readonly ConcurrentDictionary<int, (string Path, int Rank)[]> _added = [];

    // The latest time among the files of an activity and of its ancestors.
    private readonly Dictionary<int, DateTime> _latest = [];

    /// <summary>Learns the ancestors of the activities that are about to be added.</summary>
    internal async Task PrepareAsync(IReadOnlyList<ActivitySummary> activities, CancellationToken cancellationToken)
    {
        foreach (ActivitySummary activity in activities)
        {
            _parents[activity.Index] = activity.Parents;
        }

        HashSet<int> seen = [];
        Stack<int> open = new(_latest.Count + activities.Count < 2 ? [] : activities.SelectMany(one => one.Parents));
        while (open.TryPop(out int index))
        {
            if (_latest.ContainsKey(index) || !seen.Add(index))
            {
                continue;
            }

            if (!_parents.ContainsKey(index))
            {
                await ReadAroundAsync(index, cancellationToken).ConfigureAwait(false);
            }

            foreach (int parent in ParentsOf(index))
            {
                open.Push(parent);
            }
        }
    }

    /// <summary>Notes the saved files of an activity, with their full paths. Threads may call it at once.</summary>
    internal void Add(int activity, IEnumerable<(string Path, int Rank)> files) => _added[activity] = [.. files];

    /// <summary>Raises the times of the added files where they are out of order.</summary>
    internal void Apply()
    {
        Stack<(int Index, bool AreParentsDone)> open = [];
        foreach (int index in _added.Keys)
        {
            _latest.Remove(index);
            open.Push((index, false));
        }

        while (open.TryPop(out (int Index, bool AreParentsDone) next))
        {
            if (next.AreParentsDone)
            {
                DateTime after = ParentsOf(next.Index).Select(parent => _latest[parent]).DefaultIfEmpty().Max();
                _latest[next.Index] =
                    _added.TryRemove(next.Index, out (string, int)[]? files) ? SavedTimes.Order(files, after) : after;
            }
            else if (_latest.TryAdd(next.Index, default))
            {
                open.Push((next.Index, true));
                foreach (int parent in ParentsOf(next.Index))
                {
                    open.Push((parent, false));
                }
            }
        }
    }

    private IReadOnlyList<int> ParentsOf(int index) => _parents.GetValueOrDefault(index) ?? [];

    // With its neighbours, so that a long chain does not take a call for each link.
    private async Task ReadAroundAsync(int index, CancellationToken cancellationToken)
    {
        IEnumerable<int> page =
            Enumerable.Range(index - (index % PageSize), PageSize).Where(one => !_parents.ContainsKey(one));
        ActivityFilter unknown = new() { States = s_final, Indexes = [.. page] };
        await foreach (ActivitySummary activity in client.ListActivitiesAsync(campaign, unknown, cancellationToken)
            .ConfigureAwait(false))
        {
            _parents[activity.Index] = activity.Parents;
        }
    }
}
