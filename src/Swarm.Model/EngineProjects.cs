namespace Swarm.Model;

/// <summary>What the SDK, the agent and the plugins agree on about a step that runs an engine's project.</summary>
internal static class EngineProjects
{
    internal const string Snakemake = "snakemake";

    internal const string Cwl = "cwltool";

    /// <summary>The option that marks such a step. Its arguments are all the engine's own.</summary>
    internal const string Option = "project";

    /// <summary>
    /// The input with the modification times of a Snakemake project's files. Each line has nanoseconds since 1970, a
    /// tab and a path.
    /// </summary>
    internal const string TimesFile = ".swarm-times";

    /// <summary>
    /// Where the step lists, in the first column, outputs that its engine may leave unchanged: the output of
    /// <c>snakemake --summary</c>, or the empty folders among the outputs of CWL.
    /// </summary>
    internal const string SummaryFile = ".swarm-summary";

    /// <summary>The remedy for a workflow that lacks its data or its outputs.</summary>
    internal const string Advice = "run its whole folder with Step(NAME).Snakemake(FOLDER) or .Cwl(FOLDER, FILE)";

    internal static bool IsEngine(string plugin) => plugin is Snakemake or Cwl;

    internal static bool IsProject(ActivitySpec activity) =>
        IsEngine(activity.Plugin) && activity.Options.ContainsKey(Option);

    /// <summary>Whether a later attempt can continue with the jobs that an earlier one has finished.</summary>
    internal static bool ContinuesJobs(ActivitySpec activity) => activity.Plugin == Snakemake && IsProject(activity);
}
