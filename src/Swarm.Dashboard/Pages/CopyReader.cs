using System.Collections.Concurrent;
using Swarm.Dashboard.Campaigns;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>Asks the swarm which copies of outputs exist.</summary>
internal static class CopyReader
{
    private const int MaxParallelism = 8;

    /// <summary>Locates the outputs of some activities. After a timeout it returns what it has found.</summary>
    internal static async Task<FileCopies> ReadAsync(
        SwarmClient client, string campaign, IReadOnlyList<(int Index, string Name)> activities, TimeProvider time,
        CancellationToken cancellationToken)
    {
        ConcurrentDictionary<int, DataPlaces> found = [];
        ConcurrentBag<string> problems = [];
        IReadOnlyList<MissingResult> missing = [];
        Fetched<bool> all = await Fetched.OfAsync(
            async limit =>
            {
                ParallelOptions bound = new() { MaxDegreeOfParallelism = MaxParallelism, CancellationToken = limit };
                await Parallel.ForEachAsync(activities, bound, LocateAsync);
                IEnumerable<string> doubted = activities
                    .Where(one => !found.TryGetValue(one.Index, out DataPlaces? places) || !IsWhole(places))
                    .Select(one => $"@{one.Index}");
                missing = await client.Copies.FindMissingAsync(campaign, doubted, onlyOfAbsent: false, limit);
                return true;
            },
            time,
            cancellationToken);
        string[] late = all.Error is { } error ? [$"Some files could not be located. {error}"] : [];
        return FileCopies.Of([.. found.Values]) with
        {
            Problems = [.. late, .. problems.Order(StringComparer.Ordinal)],
            Missing = missing,
            Files = found.ToDictionary(one => one.Key, one => one.Value.Files),
        };

        async ValueTask LocateAsync((int Index, string Name) activity, CancellationToken token)
        {
            try
            {
                found[activity.Index] = await client.LocateAsync($"{campaign}/@{activity.Index}", token);
            }
            catch (SwarmException failure)
            {
                problems.Add($"The outputs of {activity.Name} are unavailable: {failure.Message.TrimEnd('.')}.");
            }
        }
    }

    private static bool IsWhole(DataPlaces places) =>
        !places.Files.Select(file => file.Digest).Except(places.Locations.Select(copy => copy.Digest)).Any();
}
