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

    /// <summary>The firing's only file.</summary>
    internal static DataRef One { get; } = new DataRef.Uri("local", "/.swarm/trigger/input");

    /// <summary>A folder with all files of the firing.</summary>
    internal static DataRef All { get; } = new DataRef.Uri("local", "/.swarm/trigger/incoming");

    internal static bool IsPlaceholder(ActivityInput input) => input.Ref == One || input.Ref == All;

    /// <summary>Whether a generator would replace part of a file's path by its item.</summary>
    internal static bool LooksLikeItem(string path) => Placeholders.Any.IsMatch(path);

    /// <summary>The inputs of a campaign that a firing replaces.</summary>
    internal static IEnumerable<ActivityInput> In(CampaignGraph campaign) =>
        campaign.Activities.SelectMany(activity => activity.WithBodies())
            .SelectMany(activity => activity.Inputs).Where(IsPlaceholder);
}
