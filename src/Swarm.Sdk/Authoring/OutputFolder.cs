namespace Swarm.Sdk.Authoring;

/// <summary>
/// Makes the whole output directory an output: for <c>.Writes("@outputdir")</c>, and for <c>.LeavesIn</c> without
/// declared outputs.
/// </summary>
internal static class OutputFolder
{
    private const string Whole = "@outputdir";

    /// <summary>The required and then the optional outputs of an activity, without its standard streams.</summary>
    internal static IEnumerable<string> OutputsOf(ActivityDraft draft) => Resolve(DeclaredBy(draft), draft);

    /// <summary>The required ones among them.</summary>
    internal static IEnumerable<string> RequiredOf(ActivityDraft draft) =>
        Resolve(IsImplied(draft) ? [Whole] : draft.Outputs, draft);

    /// <summary>Replaces <c>@outputdir</c> by the folder that it stands for.</summary>
    internal static IEnumerable<string> Resolve(IEnumerable<string> outputs, ActivityDraft draft) =>
        outputs.Select(output => IsWhole(output) ? FolderOf(draft) : output ?? "").OfType<string>();

    /// <summary>The patterns of an activity. The working directory has no name, so its entries are kept.</summary>
    internal static IReadOnlyList<OutputPattern> PatternsOf(ActivityDraft draft) =>
        DeclaredBy(draft).Any(IsWhole) && FolderOf(draft) is null
            ? [.. draft.OutputPatterns, new("*", true), new(".*", true)] : draft.OutputPatterns;

    private static IEnumerable<string> DeclaredBy(ActivityDraft draft) =>
        IsImplied(draft) ? [Whole] : draft.Outputs.Concat(draft.OptionalOutputs);

    private static bool IsImplied(ActivityDraft draft) =>
        draft is { OutputDirectory: { } folder, Outputs: [], OptionalOutputs: [], OutputPatterns: [] }
        && draft is { Block: null, IsWebhook: false, Plugin: not "noop" }
        && draft.Saved.All(saved => saved.Output is null)
        && Campaign.Read(folder)?.BaseName is { } name
        && !new[] { draft.StandardOutput, draft.StandardError }.OfType<string>()
            .Select(RefPath.BaseName).Contains(name);

    private static bool IsWhole(string? output) =>
        Whole.Equals(output?.TrimEnd('/'), StringComparison.OrdinalIgnoreCase);

    private static string? FolderOf(ActivityDraft draft) => Campaign.Read(draft.OutputDirectory ?? "@workingdir") switch
    {
        DataRef.Relative below => $"@workingdir/{below.Path}",
        DataRef.Folder { Path.Length: > 0 } folder => folder.ToString(),
        _ => null,
    };
}
