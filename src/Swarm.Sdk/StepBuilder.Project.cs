using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

public sealed partial class StepBuilder
{
    /// <summary>
    /// Adds the activity, which runs <c>snakemake</c> in a copy of a project's folder: <c>Snakemake("rnaseq")</c>. The
    /// outputs of its rules, also those that are up to date, and any other file that it writes there are its results.
    /// </summary>
    /// <remarks>
    /// Links are followed when the folder is sent. The files that this campaign has saved in the folder are not sent
    /// again. Snakemake gets the step's cores, and its memory as <c>--resources mem_mb</c>; with a Snakemake profile or
    /// executor, set that total yourself. The project's absolute path changes between attempts, so a job should not
    /// write it into a file. A project takes no <c>Checkpoint</c>.
    /// </remarks>
    /// <param name="folder">The folder, from that of the campaign file. Its hidden files are not sent.</param>
    /// <param name="arguments">Targets and options, as you would type them there. Values are as for Run.</param>
    public Activity Snakemake(string folder, params object?[]? arguments) =>
        Add(name => new ProjectBinder(_campaign).Add(name, EngineProjects.Snakemake, folder, arguments));

    /// <summary>
    /// Adds the activity, which runs <c>cwltool</c> in a copy of a project's folder:
    /// <c>Cwl("maps", "main.cwl", "job.yml")</c>. The workflow's output files are its results.
    /// </summary>
    /// <remarks>
    /// cwltool's own options go before the workflow's file, or into the variable <c>CWLTOOL_OPTIONS</c>. Its steps run
    /// in parallel as far as their <c>ResourceRequirement</c> fits the activity's cores and memory, unless
    /// <c>cwltool</c> is a site's wrapper script. Outputs that are no files are in the log.
    /// </remarks>
    /// <param name="folder">The folder, from that of the campaign file. Its hidden files are not sent.</param>
    /// <param name="arguments">Options, workflow and inputs, as you type them there. Values are as for Run.</param>
    public Activity Cwl(string folder, params object?[]? arguments) =>
        Add(name => new ProjectBinder(_campaign).Add(name, EngineProjects.Cwl, folder, arguments));
}
