namespace Swarm.Model;

/// <summary>Validates what makes an activity a generator, a hook or an approval.</summary>
/// <param name="activity">The activity.</param>
/// <param name="find">Finds another activity of its campaign; null if there is none.</param>
/// <param name="problems">Receives the problems.</param>
internal sealed class DynamicValidator(ActivitySpec activity, Func<string, ActivitySpec?> find, ProblemList problems)
{
    private const int MaxRounds = 10_000;
    private const int MaxDepth = 100;

    internal void Run()
    {
        if (activity.Hook is { } hook)
        {
            CheckHook(hook);
        }

        if (activity.Expansion is { } expansion)
        {
            CheckExpansion(expansion);
            CheckBounds(expansion.Bounds ?? new ExpansionBounds());
        }
    }

    private void CheckHook(ActivityHook hook)
    {
        if (!Enum.IsDefined(hook.On))
        {
            Add($"it is a hook of the unknown event {hook.On}", "use Start, Success, Failure or End");
        }

        if (activity.NeedsApproval || activity.Plugin == Expansion.Plugin)
        {
            Add("it cannot be a hook", "use a command or a webhook");
        }

        if (hook.Target is { } target && find(target) is not { Hook: null })
        {
            Add(
                $"it is a hook of '{Printable.Of(target, 60)}', which is a hook or is not in the campaign",
                "name another activity");
        }
    }

    private void CheckExpansion(Expansion expansion)
    {
        bool isLoop = expansion.Kind == ExpansionKind.Loop;
        bool isFile = expansion.Kind == ExpansionKind.SubCampaign;
        bool isComplete = Enum.IsDefined(expansion.Kind)
            && activity.Plugin == Expansion.Plugin
            && find(expansion.Join) is { Plugin: Expansion.Plugin, Expansion: null }
            && (isFile || expansion.IsDone || expansion.Body is not null)
            && (isLoop && expansion.Round == 1
                ? activity.Inputs.Count == 0 : activity.Inputs is [{ Ref: DataRef.Output }])
            && (!isLoop || expansion is { Until: not null, Round: > 0 })
            && expansion is { Generated: >= 0, SizeBytes: >= 0 and <= Expander.MaxGeneratedBytes };
        if (!isComplete)
        {
            Add("it is not a complete generator", "write it with the SDK");
        }

        if (expansion.KeyColumn is { } column
            && (expansion.Kind != ExpansionKind.EachLine || column < Expansion.WholeLine))
        {
            Add($"its key is column {column}", "give a key only to ForEachLine, and count its columns from 0");
        }

        if (expansion.Pattern.Length > 0
            && (expansion.Kind != ExpansionKind.EachFile || !RefPath.IsPlain(expansion.Pattern)))
        {
            Add(
                $"its pattern is '{Printable.Of(expansion.Pattern)}'",
                "give a pattern only to ForEachFile, as in \"*.fq\", without '..' or a leading '/'");
        }

        int max = isLoop ? MaxRounds : CampaignGraph.MaxActivities;
        if (expansion.MaxItems < 1 || expansion.MaxItems > max)
        {
            Add($"its maximum is {expansion.MaxItems}", $"use 1 to {max}");
        }

        if (expansion.Level is < 1 or > Expansion.MaxLevel)
        {
            Add($"it is nested {expansion.Level} levels deep", $"use at most {Expansion.MaxLevel}");
        }
    }

    internal void CheckBounds(ExpansionBounds bounds)
    {
        if (bounds is not { MaxActivities: >= 1 and <= CampaignGraph.MaxActivities, MaxDepth: >= 1 and <= MaxDepth })
        {
            Add(
                $"its bounds allow {bounds.MaxActivities} activities and {bounds.MaxDepth} levels",
                $"use 1 to {CampaignGraph.MaxActivities} activities and 1 to {MaxDepth} levels");
        }

        try
        {
            if (bounds.Placements.Select(Placement.Parse).Contains(Placement.Anywhere)
                || bounds.Data.Select(DataRef.Parse).Any(data => data is DataRef.Output or DataRef.Folder))
            {
                Add(
                    "its bounds have an empty placement, or data of the campaign's own activities",
                    "remove that; .After(...) lets a sub-campaign read an activity's outputs");
            }
        }
        catch (FormatException bad)
        {
            Add($"its bounds are invalid: {bad.Message}", "");
        }
    }

    private void Add(string what, string remedy) => problems.Add(activity.Name, what, remedy);
}
