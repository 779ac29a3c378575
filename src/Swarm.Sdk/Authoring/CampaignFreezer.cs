using Swarm.Sdk.Functions.Graph;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Validates a campaign, hashes its files and encodes it for submission. Draft and graph problems are reported
/// together.
/// </summary>
/// <param name="campaign">The campaign.</param>
/// <param name="client">Finds the outputs of earlier campaigns; null for the default.</param>
/// <param name="open">The parts before these steps if the campaign is open; else null.</param>
internal sealed class CampaignFreezer(Campaign campaign, SwarmClient? client, OpenDraft? open = null)
{
    /// <summary>Sets the campaign id: <c>swarm campaign run --id</c>.</summary>
    internal const string IdVariable = "SWARM_CAMPAIGN_ID";

    /// <summary>Disables result reuse: <c>swarm campaign run --no-reuse</c>.</summary>
    internal const string FreshVariable = "SWARM_CAMPAIGN_FRESH";

    private readonly List<CampaignProblem> _problems = open?.Problems ?? [];
    private readonly SortedSet<string> _earlier = new(StringComparer.Ordinal);
    private SwarmException? _unanswered;

    /// <summary>Whether it takes the default URL schemes, instead of asking the swarm.</summary>
    internal bool IsOffline { get; init; }

    /// <summary>Whether result reuse is disabled, even for repeatable activities.</summary>
    internal static bool IsFresh => Environment.GetEnvironmentVariable(FreshVariable) is { Length: > 0 };

    /// <summary>The id that the command line or the program has given a campaign; null for none.</summary>
    internal static string? FixedIdOf(Campaign campaign) => campaign.LaterId
        ?? (Environment.GetEnvironmentVariable(IdVariable) is { Length: > 0 } given ? given : campaign.Id);

    /// <exception cref="CampaignInvalidException">The campaign is invalid; all problems are listed.</exception>
    /// <exception cref="SwarmException">A file cannot be read, a limit is exceeded, or no agent answers.</exception>
    internal async Task<FrozenCampaign> FreezeAsync(CancellationToken cancellationToken)
    {
        if (CampaignValidator.CheckCount(campaign.Activities.Count) is { } tooMany)
        {
            throw new CampaignInvalidException([tooMany]);
        }

        Array.ForEach([.. campaign.Projects.Values], project => project.Announce());
        CampaignId id = open?.Id ?? ReadId();
        PipelineFreezer pipeline = new(campaign, _problems, open);
        ActivitySpec[] activities = pipeline.Freeze();
        UrlResolver? urls = await FindUrlsAsync(activities, cancellationToken).ConfigureAwait(false);
        activities = urls is null ? activities : Array.ConvertAll(activities, urls.Resolve);
        CampaignFolder folder = CampaignFolder.Of(campaign.File);
        activities = [.. activities.Select(new PythonImports(folder, activities).AddTo)];
        ActivitySpec[] withBodies = [.. activities.SelectMany(activity => activity.WithBodies())];
        _problems.AddRange(OutputClashes.In(activities));
        _problems.AddRange(OutputSpelling.In(activities));
        AddFiles(withBodies, folder);
        IReadOnlyList<LocalFile> files =
            await folder.ReadAsync(cancellationToken, open?.Hashed).ConfigureAwait(false);
        CarriedFile[] carried =
        [
            .. files.Select(file => file.Carried),
            .. await EarlierOutputs.ResolveAsync(_earlier, client, cancellationToken).ConfigureAwait(false),
        ];
        CampaignGraph? before = open?.Graph;
        new BodyCheck(carried, _problems).Run(
            activities, name => before?.TryFind(name, out int index) == true ? before.Activities[index] : null);
        activities = open is null || _problems.Count > 0 ? activities : OpenDraft.Declare(activities, carried);
        DataRef[] marks = before is not null ? []
            : [.. campaign.KeptAtSite.Select(data => ReadKept(data, activities)).OfType<DataRef>()];
        marks = urls is null ? marks : [.. marks.Select(mark => urls.Resolve(mark, null))];
        activities = new KeptReads(before?.Settings.KeptAtSite ?? marks, folder)
            .Guard(id, activities, campaign.Sheets, open?.KeptRead, _problems);
        CampaignGraph graph = Check(id, activities, files, carried, KeptMarks.WithLinks(marks, folder, files));
        files = before is null ? files : [.. files.IntersectBy(graph.LatestFiles, file => file.Carried)];
        FrozenCampaign frozen = new(graph, before is null ? CampaignBytes.Encode(graph) : default, files)
        {
            Sources =
                [campaign.File, .. campaign.Launch.Files, .. campaign.Sheets, .. campaign.Parameters?.Files ?? []],
            Projects = campaign.Unsent.Select(one => one.Draft).Where(draft => draft.Project is not null)
                .DistinctBy(draft => draft.Name).ToDictionary(one => one.Name, one => RealPaths.Of(one.Project!)),
            StepsAreLabels = campaign.StepsAreLabels,
            LeftOut = pipeline.LeftOut,
            PendingPlaces = pipeline.PendingPlaces,
            Resumes = campaign.Resumes ?? (pipeline.ImpliesResume ? CampaignResume.Last : null),
            Launch = LaunchRecorder.RecordOf(campaign.Launch, campaign.Parameters),
            Warnings =
            [
                .. pipeline.Warnings,
                .. UncheckedScripts.WarningsFor(withBodies),
                .. ProjectBinder.WarningsFor(withBodies),
                .. campaign.Projects.Values.Select(project => project.Warning).OfType<string>(),
                .. UnorderedGlobs.WarningsFor(withBodies),
                .. KeptMarks.WarningsFor(marks.Where(mark => KeptReads.PathOf(mark, folder) is null), withBodies),
            ],
        };
        _problems.AddRange(ResultPlaces.Nested(graph));
        if (campaign.Launch.Results is { } results && frozen.IsPipeline)
        {
            _problems.AddRange(ResultPlaces.OnInputs(frozen, results));
            _problems.AddRange(ResultPlaces.InInputFolder(graph, results));
        }

        if (_problems.Count > 0)
        {
            throw new CampaignInvalidException(_problems);
        }

        return _unanswered is null ? frozen : throw _unanswered;
    }

    // Null if no reference could be a URL for a command, which saves the request.
    private async Task<UrlResolver?> FindUrlsAsync(ActivitySpec[] activities, CancellationToken cancellationToken)
    {
        if (!activities.SelectMany(one => one.WithBodies()).Any(UrlResolver.MayApplyTo)
            && !campaign.KeptAtSite.Any(data => UrlResolver.MayApplyTo(Campaign.Read(data))))
        {
            return null;
        }

        try
        {
            string[] schemes = IsOffline ? SwarmSchemes.Default : await SwarmSchemes
                .ReadAsync(campaign, client, open?.Graph?.Id, cancellationToken).ConfigureAwait(false);
            return new UrlResolver(schemes, _problems);
        }
        catch (SwarmException failure)
        {
            // The defaults serve only to find the campaign's own problems, which come first.
            _unanswered = failure;
            return new UrlResolver(SwarmSchemes.Default, _problems);
        }
    }

    private CampaignId ReadId()
    {
        string? text = FixedIdOf(campaign);
        try
        {
            return text is null ? CampaignId.New() : CampaignId.Parse(text);
        }
        catch (FormatException bad)
        {
            _problems.Add(new CampaignProblem(null, bad.Message.TrimEnd('.'), "choose a valid id, or omit it"));
            return CampaignId.New();
        }
    }

    private void AddFiles(ActivitySpec[] activities, CampaignFolder folder)
    {
        foreach (ActivitySpec activity in activities)
        {
            IEnumerable<DataRef?> bounds = (activity.Expansion?.Bounds?.Data ?? []).Select(data => Campaign.Read(data));
            foreach (DataRef.Relative relative in
                activity.Inputs.Select(input => input.Ref).Concat(bounds).OfType<DataRef.Relative>())
            {
                try
                {
                    AddFile(BodyCheck.BundledFor(relative), folder);
                }
                catch (FormatException bad)
                {
                    bool hasRemedy = Placeholders.Any.IsMatch(relative.Path);
                    _problems.Add(new CampaignProblem(activity.Name, bad.Message, hasRemedy ? "" : "rename the file"));
                }
                catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
                {
                    _problems.Add(new CampaignProblem(
                        activity.Name,
                        $"the folder '{Printable.Of(relative.Path)}' cannot be read: "
                        + Printable.Of(unreadable.Message.TrimEnd('.'), 400),
                        "make it readable"));
                }
            }
        }
    }

    private void AddFile(DataRef.Relative relative, CampaignFolder folder)
    {
        if (EarlierOutputs.Covers(relative))
        {
            _earlier.Add(relative.Path);
        }
        else
        {
            folder.Add(relative);
        }
    }

    // The activities of a body get their names at run time, so a reference to their outputs would match nothing.
    private DataRef? ReadKept(Input data, ActivitySpec[] activities)
    {
        DataRef? kept = Campaign.Read(data);
        if (kept is DataRef.Output output ? activities.Any(one => one.Name == output.Activity)
            : kept is not (null or DataRef.Folder))
        {
            return kept;
        }

        _problems.Add(new CampaignProblem(
            null,
            $"'{Printable.Of(DataRef.Redact(data.Reference ?? ""))}' cannot be kept at the site",
            "name AGENT://path, a bundled file, or the output of an activity outside all loops and conditions"));
        return null;
    }

    private CampaignGraph Check(
        CampaignId id, ActivitySpec[] activities, IReadOnlyList<LocalFile> files, CarriedFile[] carried, DataRef[] kept)
    {
        CampaignSettings settings = open?.Graph?.Settings ?? campaign.Annotations.ApplyTo(
            new CampaignSettings
            {
                Priority = campaign.Priority,
                StopAfterFailures = campaign.StopAfterFailures,
                StaysAtSite = campaign.StaysAtSite,
                KeptAtSite = kept,
                KeepsResults = kept.Length > 0,
                IsOpen = open is not null,
            },
            activities,
            files,
            (what, remedy) => _problems.Add(new CampaignProblem(null, what, remedy)));
        if (FailureLimit.FindProblem(settings) is { } unusable)
        {
            _problems.Add(unusable);
        }

        if (campaign.MapActivities > Batches.MaxActivities)
        {
            settings = settings with
            {
                Metadata = new Dictionary<string, string>(settings.Metadata, StringComparer.Ordinal)
                {
                    [MapWidth.Key] = $"{campaign.MapActivities}",
                },
            };
        }

        ProblemList limits = MetadataLimits.Check(settings, activities.SelectMany(one => one.WithBodies()));
        _problems.AddRange(limits.Kept);
        try
        {
            CampaignGraph graph = open?.Graph is not null ? open.Grow(activities, carried)
                : CampaignGraph.Create(id, campaign.Name, activities, carried, settings);
            return _problems.Count == 0 ? graph : throw new CampaignInvalidException(_problems);
        }
        catch (CampaignInvalidException found) when (_problems.Count > 0 && found.Problems != _problems)
        {
            // A problem of a draft may say more about one that the graph has too.
            ILookup<string?, string> known = _problems.ToLookup(one => one.Activity, one => one.What);
            IEnumerable<CampaignProblem> others = found.Problems.Where(
                one => !known[one.Activity].Any(what => what.StartsWith($"{one.What},", StringComparison.Ordinal)));
            throw new CampaignInvalidException([.. _problems, .. others], found.Unlisted);
        }
    }
}
