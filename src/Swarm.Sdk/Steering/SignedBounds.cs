using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Steering;

/// <summary>Makes the bounds that the owner signs for a program in the swarm, and says what they allow.</summary>
internal static class SignedBounds
{
    private const int MaxShown = 8;

    /// <summary>The plugins that a linked site or a later agent may have, although no agent has them now.</summary>
    internal static IReadOnlyList<string> BuiltIn { get; } =
    [
        "shell", "transfer", "noop", "map", Expansion.Plugin, "python", "dask", "parsl", FunctionCalls.Plugin,
        "snakemake", "cwltool", "pegasus", "slurm", "lsf", "pbs", "flux", "htcondor", WebhookAddress.Plugin,
        EnvironmentOptions.CondaPlugin, EnvironmentOptions.ModulesPlugin, EnvironmentOptions.RegistryPlugin,
    ];

    /// <summary>The campaign's <see cref="DetachedProgram"/>, with what the program shows to be needed.</summary>
    internal static ProgramBounds Of(Campaign campaign, CampaignGraph first, ProgramMentions mentions)
    {
        DetachedProgram given = campaign.Detached;
        ActivitySpec[] steps = [.. first.Activities.SelectMany(one => one.WithBodies())];
        IEnumerable<DataRef> used = steps.SelectMany(step => step.Inputs
            .Where(input => !TriggerInputs.IsPlaceholder(input)).SelectMany(input => input.Mirrors.Prepend(input.Ref))
            .Concat(step.Outputs).Concat(new[] { step.WorkingDirectory, step.OutputDirectory }.OfType<DataRef>()));
        IEnumerable<string> data = (given.Data.Count > 0 ? given.Data : mentions.Data)
            .Select(new UrlResolver(campaign.Schemes ?? [], []).Resolve);
        IEnumerable<string> offered = campaign.Agents.SelectMany(agent => agent.Plugins)
            .Where(plugin => StorageSchemes.OfferedBy(plugin) is null);
        ExpansionBounds activities = new()
        {
            Plugins = given.Plugins ??
            [
                .. BuiltIn.Union(offered).Union(steps.Select(step => step.Plugin))
                    .Union(campaign.Launch.Pipeline.Profile.Select(entry => entry.By).OfType<string>()),
            ],
            Placements = given.Placements,
            Data = [.. data.Union(used.Where(one => one is DataRef.At or DataRef.Uri).Select(one => $"{one}"))],
            MaxActivities = given.MaxActivities,
        };
        IEnumerable<string> secrets = steps.SelectMany(EnvironmentOptions.SecretsOf).Select(one => one.Name);
        return new(activities, [.. (given.Secrets.Count > 0 ? given.Secrets : mentions.Secrets).Union(secrets)])
        {
            Firing =
                [.. TriggerInputs.In(first).Select(input => ActivityInput.Of(input.Ref)).DistinctBy(one => one.Ref)],
        };
    }

    /// <summary>Requires that they allow the first steps.</summary>
    /// <param name="program">The activity with the bounds.</param>
    /// <param name="first">The steps before the first await.</param>
    /// <param name="earlier">The outputs of other campaigns that the owner signs with it.</param>
    /// <exception cref="CampaignInvalidException">They are invalid, or do not.</exception>
    internal static void Require(ActivitySpec program, CampaignGraph first, CarriedFile[] earlier)
    {
        ProblemList problems = new();
        Appender.CheckPrograms([program], 1, problems);
        if (!problems.IsEmpty)
        {
            throw new CampaignInvalidException(problems.Kept, problems.Unlisted);
        }

        ProgramBounds fired = program.Steers! with { Firing = [new(DataRef.Parse("agent://FILE"), "FILE")] };
        Appender.Grow(
            CampaignGraph.Create(
                first.Id, first.Name, [program with { Inputs = [], Steers = fired }], earlier, first.Settings),
            new(first.Id, 1, 0) { Activities = first.Activities, Files = [.. first.Files.Except(earlier)] },
            isSigned: false);
    }

    /// <summary>The lines that tell the owner what is signed.</summary>
    internal static string Describe(CampaignGraph campaign)
    {
        ProgramBounds bounds = campaign.Bounds;
        CarriedFile[] files = [.. campaign.Files.Where(file => !GeneratedFiles.Is(file.Path) && file.Source is "")];
        string size = ByteSizes.Format(files.Sum(one => one.SizeBytes));
        IReadOnlyList<string> plugins = bounds.Activities.Plugins;
        plugins = BuiltIn.All(plugins.Contains) ? ["all built-in ones", .. plugins.Except(BuiltIn)] : plugins;
        return $"""
            The swarm runs the program, with {files.Length} file(s) of yours ({size}). Its steps may have:
              plugins     {List(plugins, "none")}
              placements  {List(bounds.Activities.Placements, "any")}
              data        {List([.. bounds.Activities.Data.Select(DataRef.Redact)], "none but its files and outputs")}
              secrets     {List(bounds.Secrets, "none")}
              activities  {bounds.Activities.MaxActivities}
            To change that, set c.Detached before the first await.
            """;

        static string List(IReadOnlyList<string> words, string otherwise) => words.Count == 0 ? otherwise
            : string.Join(", ", words.Take(MaxShown).Select(word => Printable.Of(word, 200)))
                + (words.Count > MaxShown ? $" and {words.Count - MaxShown} more" : "");
    }
}
