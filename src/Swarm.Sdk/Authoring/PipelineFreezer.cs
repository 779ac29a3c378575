namespace Swarm.Sdk.Authoring;

/// <summary>
/// Converts a campaign's drafts to specs, with the profile and the steps that its command line names.
/// </summary>
internal sealed class PipelineFreezer(Campaign campaign, List<CampaignProblem> problems, OpenDraft? open = null)
{
    private readonly LinkedFolders _folders = new();

    /// <summary>The warnings about the command line, the sheets and the commands.</summary>
    internal List<string> Warnings { get; } =
    [
        .. campaign.Warnings.Distinct(),
        .. campaign.Parameters?.Warnings ?? [],
    ];

    /// <summary>Whether a step is forced, so that the others are to be reused.</summary>
    internal bool ImpliesResume { get; private set; }

    /// <summary>The activities that <c>--until</c> left out.</summary>
    internal IReadOnlyList<string> LeftOut { get; private set; } = [];

    /// <summary>The places of their results, and of those in the bodies of blocks.</summary>
    internal IReadOnlyList<string> PendingPlaces { get; private set; } = [];

    /// <exception cref="CampaignInvalidException">A parameter is missing, wrong or unknown.</exception>
    internal ActivitySpec[] Freeze()
    {
        campaign.Parameters?.RequireComplete();
        PipelineOptions options = campaign.Launch.Pipeline;
        problems.AddRange(options.Problems);
        if (campaign.Parameters is null && open?.Graph is null && !options.Values.Keys.All(ParameterDraft.IsExtension))
        {
            problems.Add(new CampaignProblem(
                null, "the campaign declares no parameters", "leave out --params, or add campaign.Parameter(...)"));
        }

        if (options.Profile.Count > 0)
        {
            new ProfileBinder(problems, Warnings) { Matched = open?.Matched }.Apply(options.Profile, campaign);
        }

        ImpliesResume = options.Rerun.Count > 0;
        ActivitySpec[] all =
            new PathInputs(Warnings).Resolve(BlockFreezer.FreezeAll(campaign, problems, Warnings, open));
        Warnings.AddRange(open?.Warnings ?? []);
        if (open is null && options.Profile.LastOrDefault(entry => entry.Automatic is not null)
            is { Automatic: not AutomaticLimits.None }
            && all.SelectMany(one => one.WithBodies()).All(one => one.Automatic == AutomaticLimits.None))
        {
            problems.Add(new CampaignProblem(
                null,
                "the profile has 'autosize', but no step can be sized",
                "give the steps 'memory' or 'time', which is the most that they get"));
        }

        StepSelection selection = new(problems, Warnings);
        ActivitySpec[] activities = open is null ? selection.Apply(all, options.Until, options.Rerun)
            : selection.ApplyToPart(all, options.Until, options.Rerun, open.Matched);
        LeftOut = options.Until.Count == 0 ? []
            : [.. all.Select(one => one.Name).Except(activities.Select(one => one.Name))];
        HashSet<string> leftOut = [.. LeftOut];
        PendingPlaces =
        [
            .. all.SelectMany(one => one.WithBodies().Skip(leftOut.Contains(one.Name) ? 0 : 1))
                .SelectMany(one => one.Results).Select(saved => saved.Path).Distinct(),
        ];
        return [.. activities.Select(WithUserFiles)];
    }

    private ActivitySpec WithUserFiles(ActivitySpec activity)
    {
        if (activity.Expansion is { } block)
        {
            return activity with { Expansion = block with { Body = In(block.Body), Otherwise = In(block.Otherwise) } };
        }

        activity = UserFiles.WithoutMissing(activity, problems);
        return campaign.Launch.IsLocal ? UserFiles.InPlace(activity, _folders) : activity;

        SubCampaign? In(SubCampaign? body) =>
            body is null ? null : body with { Activities = [.. body.Activities.Select(WithUserFiles)] };
    }
}
