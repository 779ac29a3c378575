using System.Text.RegularExpressions;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Sets the resources, limits and environment of an activity from profiles.</summary>
internal static class ProfileMapping
{
    private const int DefaultRetries = 1;

    /// <summary>The activity with these profiles.</summary>
    /// <param name="activity">The activity, with its checkpoint paths.</param>
    /// <param name="profiles">The merged profiles.</param>
    /// <param name="workflow">The workflow's name, since a limit applies to all of a user's campaigns.</param>
    internal static ActivitySpec Apply(ActivitySpec activity, Profiles profiles, string workflow)
    {
        // Pegasus sends SIGTERM at the checkpoint time, and SIGKILL halfway from there to the wall time.
        bool stopsEarly = profiles.CheckpointTime is { } early && !(early >= profiles.WallTime);
        TimeSpan? grace = stopsEarly ? (profiles.WallTime - profiles.CheckpointTime) / 2 : null;
        long? memory = profiles.TotalMemoryBytes ?? profiles.MemoryBytes;
        return activity with
        {
            Environment = profiles.Environment,
            Resources = (profiles.MilliCores, memory, profiles.Gpus) is (null, null, null)
                ? Resources.OneCore
                : new Resources(profiles.MilliCores ?? 1000, memory ?? 0, profiles.Gpus ?? 0),
            Retries = profiles.Retries ?? DefaultRetries,
            Priority = profiles.Priority ?? 0,
            ExpectedTime = profiles.Runtime,
            TimeLimit = stopsEarly ? profiles.CheckpointTime : profiles.WallTime,
            Checkpoint = activity.Checkpoint is { } saved
                ? saved with { Grace = grace > CheckpointPolicy.MaxGrace ? CheckpointPolicy.MaxGrace : grace } : null,
            Limits = profiles.MaxJobs.Count == 0 ? [] : LimitsOf(profiles, workflow),
            FailurePatterns = [.. profiles.FailureMessages.Select(Regex.Escape)],
        };
    }

    private static ConcurrencyLimit[] LimitsOf(Profiles profiles, string workflow) =>
    [
        .. from category in new[] { "", profiles.Category }.OfType<string>()
           let max = profiles.MaxJobs.GetValueOrDefault(category)
           where max > 0
           select new ConcurrencyLimit(
               ActivityList.Fit(category.Length > 0 ? $"{workflow}.{category}" : workflow), max),
    ];
}
