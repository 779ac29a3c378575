using System.Globalization;

namespace Swarm.Model;

/// <summary>
/// The references by which a trigger's template reads the files of a firing. They lead into an agent's own folder,
/// which no campaign may read, so they mean nothing else.
/// </summary>
internal static class TriggerInputs
{
    /// <summary>The key of the trigger's name in the metadata of its campaigns.</summary>
    internal const string NameKey = "trigger";

    /// <summary>The key of the path of the firing's file in that metadata, if it has only one.</summary>
    internal const string FileKey = "trigger-file";

    /// <summary>The key of the scheduled time in that metadata, in seconds since 1970.</summary>
    internal const string TimeKey = "trigger-time";

    /// <summary>The variable in which the activities find that time, in ISO 8601 and UTC.</summary>
    internal const string TimeVariable = "SWARM_TRIGGER_TIME";

    /// <summary>The firing's only file.</summary>
    internal static DataRef One { get; } = new DataRef.Uri("local", "/.swarm/trigger/input");

    /// <summary>A folder with all files of the firing.</summary>
    internal static DataRef All { get; } = new DataRef.Uri("local", "/.swarm/trigger/incoming");

    /// <summary>The value of <see cref="TimeVariable"/> in a campaign; null if no schedule has started it.</summary>
    internal static string? TimeOf(CampaignGraph campaign) => uint.TryParse(
        campaign.Settings.Metadata.GetValueOrDefault(TimeKey), CultureInfo.InvariantCulture, out uint time)
        ? $"{DateTimeOffset.FromUnixTimeSeconds(time):s}Z" : null;

    internal static bool IsPlaceholder(ActivityInput input) => input.Ref == One || input.Ref == All;

    /// <summary>Whether a generator would replace part of a file's path by its item.</summary>
    internal static bool LooksLikeItem(string path) => Placeholders.Any.IsMatch(path);

    /// <summary>The inputs of a campaign that a firing replaces.</summary>
    internal static IEnumerable<ActivityInput> In(CampaignGraph campaign) => In(campaign.Activities);

    /// <summary>The same for some activities.</summary>
    internal static IEnumerable<ActivityInput> In(IEnumerable<ActivitySpec> activities) =>
        activities.SelectMany(activity => activity.WithBodies())
            .SelectMany(activity => activity.Inputs.Concat(activity.Steers?.Firing ?? [])).Where(IsPlaceholder);

    /// <summary>An activity with the files of a firing in place of the placeholders.</summary>
    /// <remarks>Replay depends on it: a change to its results is a new replicated rule.</remarks>
    internal static ActivitySpec Fill(ActivitySpec activity, IReadOnlyList<ActivityInput> files) => activity with
    {
        Inputs =
        [
            .. activity.Inputs.SelectMany(input => !IsPlaceholder(input) ? [input]
                : files.Select(file => input with
                {
                    Ref = file.Ref,
                    Name = input.Ref == One ? input.Name : RefPath.Join(input.Name, file.Name),
                })),
        ],
        Expansion = activity.Expansion is { } nested
            ? nested with { Body = Fill(nested.Body, files), Otherwise = Fill(nested.Otherwise, files) } : null,
        Steers = activity.Steers is { } bounds ? bounds with { Firing = files } : null,
    };

    private static SubCampaign? Fill(SubCampaign? body, IReadOnlyList<ActivityInput> files) =>
        body is null ? null : body with { Activities = [.. body.Activities.Select(nested => Fill(nested, files))] };
}
