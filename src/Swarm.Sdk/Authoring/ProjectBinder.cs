namespace Swarm.Sdk.Authoring;

/// <summary>Turns the folder of a Snakemake or CWL project into the activity of a step.</summary>
internal sealed class ProjectBinder(Campaign campaign)
{
    private const int MaxWarnings = 3;

    // Where Snakemake looks by default.
    private static readonly string[] s_snakefiles =
        ["Snakefile", "snakefile", "workflow/Snakefile", "workflow/snakefile"];

    /// <summary>The warnings about workflows that get only their own file, and keep nothing.</summary>
    internal static IEnumerable<string> WarningsFor(IEnumerable<ActivitySpec> activities) => activities
        .Where(one => EngineProjects.IsEngine(one.Plugin) && one is { Inputs: [_], Outputs: [], OutputPatterns: [] })
        .DistinctBy(one => one.Step ?? one.Name).Take(MaxWarnings)
        .Select(one => $"the workflow '{Printable.Of(one.Name, 60)}' gets only its own file, and has no outputs; add "
            + $".Reads(...) and .Writes(...), or {EngineProjects.Advice}");

    internal Activity Add(string name, string engine, string folder, object?[]? arguments)
    {
        Activity activity = new ProgramBinder(campaign).Add(name, engine, arguments)
            .With(EngineProjects.Option, "yes").WritesMatching("*", optional: true)
            .Env("PYTHONDONTWRITEBYTECODE", "1");
        ActivityDraft draft = activity.Draft;
        string path = UserFiles.FullPathOf(folder ?? "", CampaignFolder.Of(campaign.Root.File).Resolve("."));
        draft.Project = path;
        if ((ProblemOf(draft, folder, path) ?? AddFiles(activity, path)) is { } problem)
        {
            draft.Problems = [.. draft.Problems, problem];
        }

        return activity;
    }

    private static (string What, string Remedy)? ProblemOf(ActivityDraft draft, string? folder, string path)
    {
        if (string.IsNullOrEmpty(folder) || !Directory.Exists(path))
        {
            return (
                $"its project '{Printable.Of(DataRef.Redact(folder ?? ""), 300)}' is not a folder of this machine",
                "name the folder in which you run it by hand, starting from that of the campaign file");
        }

        bool lacksSnakefile = draft.Plugin == EngineProjects.Snakemake
            && !s_snakefiles.Any(file => File.Exists(Path.Combine(path, file)))
            && !draft.Arguments.Any(word => word is ['-', 's', ..] || word.Split('=')[0] == "--snakefile");
        return !lacksSnakefile ? null : (
            $"its project '{Printable.Of(path, 300)}' has neither Snakefile nor workflow/Snakefile",
            "name another folder, or add the arguments \"--snakefile\", FILE");
    }

    private (string What, string Remedy)? AddFiles(Activity activity, string path)
    {
        try
        {
            if (!campaign.Root.Projects.TryGetValue(path, out ProjectFolder? project))
            {
                project = campaign.Root.Projects[path] = new ProjectFolder(path, campaign.Root);
            }

            activity.Reads(project.Inputs);
            if (activity.Draft.Plugin == EngineProjects.Snakemake)
            {
                activity.Reads(project.History);
            }

            return null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return (
                $"its project cannot be read: {Printable.Of(unreadable.Message.TrimEnd('.'), 400)}",
                "make it readable");
        }
    }
}
