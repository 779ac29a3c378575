namespace Swarm.Sdk.Authoring;

/// <summary>Validates the bodies of generators before dispatch, each as a small campaign of its own.</summary>
/// <param name="files">The bundled files.</param>
/// <param name="problems">Receives the problems.</param>
internal sealed class BodyCheck(IReadOnlyList<CarriedFile> files, List<CampaignProblem> problems)
{
    private static readonly CampaignId s_id = CampaignId.Parse("body");

    /// <summary>The file or folder to bundle for an input: with a placeholder, the folder above that.</summary>
    /// <exception cref="FormatException">That would be the campaign's whole folder.</exception>
    internal static DataRef.Relative BundledFor(DataRef.Relative input) =>
        Placeholders.Any.Match(input.Path) is not { Success: true } item ? input
        : input.Path.LastIndexOf('/', item.Index) is > 0 and int slash ? new DataRef.Relative(input.Path[..slash])
        : throw new FormatException(
            "it reads a file beside the campaign whose name is known only later; put such files into a folder, or "
            + "name an activity's output");

    /// <summary>Checks the bodies of some activities.</summary>
    /// <param name="activities">The activities of a campaign or a body.</param>
    /// <param name="findOuter">Finds an activity around them; null if there is none.</param>
    internal void Run(IReadOnlyList<ActivitySpec> activities, Func<string, ActivitySpec?> findOuter)
    {
        ILookup<string, ActivitySpec>? byName = null;
        foreach (Expansion expansion in activities.Select(spec => spec.Expansion).OfType<Expansion>())
        {
            foreach (SubCampaign body in new[] { expansion.Body, expansion.Otherwise }.OfType<SubCampaign>())
            {
                Check(body, expansion, Find);
            }
        }

        ActivitySpec? Find(string name) =>
            (byName ??= activities.ToLookup(spec => spec.Name))[name].FirstOrDefault() ?? findOuter(name);
    }

    private static ActivityInput WithoutItem(ActivityInput input) =>
        input.Ref is DataRef.Relative relative && Placeholders.Any.IsMatch(relative.Path)
            ? input with { Ref = new DataRef.Folder(NamedFolder.AgentDir, relative.Path) }
            : input;

    private void Check(SubCampaign body, Expansion expansion, Func<string, ActivitySpec?> findOuter)
    {
        // An outer activity that does not exist is reported for the generator, which waits for it.
        IEnumerable<ActivitySpec> outer = BlockFreezer.OuterNames(body).Select(name => new ActivitySpec
        {
            Name = name,
            Plugin = "noop",
            Outputs = findOuter(name)?.Outputs ?? [],
            OutputPatterns = findOuter(name)?.OutputPatterns ?? [new OutputPattern("*")],
        });
        ActivitySpec next = new()
        {
            Name = Expansion.GeneratorOf(expansion.Join),
            Plugin = "noop",
            Inputs = expansion.Until is { } until && body.Activities.Any(spec => spec.Name == until.Activity)
                ? [ActivityInput.Of(until)]
                : [],
        };
        ActivitySpec[] all =
        [
            .. body.Activities.Select(spec => spec with { Inputs = [.. spec.Inputs.Select(WithoutItem)] }),
            .. outer,
            next,
        ];
        problems.AddRange(OutputClashes.In(all).Concat(OutputSpelling.In(all)));
        try
        {
            CampaignGraph.Create(s_id, s_id.Text, all, files);
        }
        catch (CampaignInvalidException invalid)
        {
            problems.AddRange(invalid.Problems);
        }

        Run(body.Activities, findOuter);
    }
}
