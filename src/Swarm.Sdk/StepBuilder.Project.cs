using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

public sealed partial class StepBuilder
{
    /// <summary>
    /// Adds the activity, which runs <c>snakemake</c> in a copy of a project's folder: <c>Snakemake("rnaseq")</c>. The
    /// outputs of its rules, also those that are up to date, and any other file that it writes there are its results.
    /// </summary>
    /// <param name="folder">The folder, from that of the campaign file. Its hidden files are not sent.</param>
    /// <param name="arguments">Targets and options, as you would type them there. Values are as for Run.</param>
    public Activity Snakemake(string folder, params object?[]? arguments) =>
        Add(name => new ProjectBinder(_campaign).Add(name, EngineProjects.Snakemake, folder, arguments));

    /// <summary>
    /// Adds the activity, which runs <c>cwltool</c> in a copy of a project's folder:
    /// <c>Cwl("maps", "main.cwl", "job.yml")</c>. The workflow's output files are its results.
    /// </summary>
    /// <param name="folder">The folder, from that of the campaign file. Its hidden files are not sent.</param>
    /// <param name="arguments">Options, workflow and inputs, as you type them there. Values are as for Run.</param>
    public Activity Cwl(string folder, params object?[]? arguments) =>
        Add(name => new ProjectBinder(_campaign).Add(name, EngineProjects.Cwl, folder, arguments));
}
