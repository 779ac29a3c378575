using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Gives a program the surroundings that it has in Pegasus: scripts, variables and a launcher.</summary>
internal sealed class JobSetup(ImportContext context, WorkflowScope scope)
{
    internal const string ScriptName = BundledFiles.PrivateFolder + "/environment.sh";

    private const string ScriptKey = "pegasus.pegasus_lite_env_source";

    private readonly Profiles _local = scope.Catalogs.ProfilesOf(PhysicalFile.LocalSite);

    /// <summary>The environment scripts that sites and properties name on the submitting machine.</summary>
    internal static IEnumerable<Replica> ScriptsOf(CatalogSet catalogs) =>
        catalogs.SiteNames.Append(PhysicalFile.LocalSite).Select(catalogs.ProfilesOf).Append(catalogs.Defaults)
            .Select(profiles => profiles.Settings.GetValueOrDefault(ScriptKey)).OfType<Property>().Select(CopyOf);

    /// <summary>Extends a job's command.</summary>
    /// <returns>The further inputs that it needs.</returns>
    internal ActivityInput[] Prepare(JobCommand command, JobLinks links, ResolvedProgram program, Profiles profiles)
    {
        Property? launcher = profiles.Settings.GetValueOrDefault("pegasus.gridstart.launcher");
        if (context.Options.FollowsPlanner)
        {
            command.RemoveFoldersOf(links.Writes);
            foreach ((string name, string value) in program.ImageVariables)
            {
                command.Export(name, value);
            }

            if (launcher is not null)
            {
                command.LaunchWith($"{launcher.Value} {profiles.Text(launcher.Key + ".arguments")}");
            }
        }
        else
        {
            if (links.Writes.FirstOrDefault(file => file.Lfn.Contains('/')) is { } nested)
            {
                context.Diagnostics.Caution(
                    links.Job.At,
                    $"without --as-pegasus, the folder of {Diagnostics.Quote(nested.Lfn)} exists when its job starts",
                    "output folder");
            }

            if (launcher is not null)
            {
                context.Diagnostics.Warn(launcher.At, $"without --as-pegasus, '{launcher.Key}' is ignored");
            }
        }

        return AddScript(command, links.Job, program, profiles);
    }

    /// <summary>The activity with the variables that Pegasus sets.</summary>
    /// <param name="activity">The job's activity.</param>
    /// <param name="site">Its site.</param>
    /// <param name="profiles">Its profiles.</param>
    /// <param name="folder">The folder in which its program starts.</param>
    internal ActivitySpec WithVariables(ActivitySpec activity, string site, Profiles profiles, string folder)
    {
        if (!context.Options.FollowsPlanner)
        {
            return activity;
        }

        (string Name, object? Value)[] variables =
        [
            ("WF_LABEL", scope.Workflow.Name), ("DAG_JOB_ID", activity.Name), ("SITE", site),
            ("CORES", profiles.MilliCores / 1000), ("MEMORY", profiles.MemoryBytes >> 20), ("GPUS", profiles.Gpus),
            ("NODES", profiles.Count("pegasus.nodes")), ("PPN", profiles.Count("pegasus.ppn")),
            ("RUNTIME", (long?)(profiles.WallTime ?? profiles.Runtime)?.TotalSeconds),
            ("QUEUE", profiles.Text("pegasus.queue")), ("PROJECT", profiles.Text("pegasus.project")?.Trim('"')),
            ("WF_UUID", context.Options.Uuid), ("SCRATCH_DIR", folder),
        ];
        return activity with
        {
            Environment = Maps.Merge(
                activity.Environment,
                variables.Where(one => one.Value is not null)
                    .ToDictionary(one => "PEGASUS_" + one.Name, one => $"{one.Value}")),
        };
    }

    private static Replica CopyOf(Property script) =>
        new([new(PhysicalFile.LocalSite, script.Value, script.Folder)], null, script.At);

    private ActivityInput[] AddScript(JobCommand command, Job job, ResolvedProgram program, Profiles profiles)
    {
        Property? sent = _local.Settings.GetValueOrDefault(ScriptKey) ?? profiles.Settings.GetValueOrDefault(ScriptKey);
        string? installed = profiles.Environment.GetValueOrDefault("PEGASUS_LITE_ENV_SOURCE");
        if (sent is null && string.IsNullOrEmpty(installed))
        {
            return [];
        }

        if (program.HasContainer)
        {
            context.Diagnostics.Caution(
                sent?.At ?? job.At,
                "the environment script is not run for a job with a container, because Pegasus runs it outside; give "
                + "the container 'env' profiles");
            return [];
        }

        command.Source(sent is null ? installed! : "./" + ScriptName, job);
        List<string> problems = [];
        if (sent is not null && context.Sources.Resolve(CopyOf(sent), ScriptName, problems) is { } source)
        {
            return [source.As(ScriptName)];
        }

        problems.ForEach(problem => context.Diagnostics.Error(
            sent!.At, $"the environment script is not available: {problem}",
            "correct its path, or name a script of the execution site in the 'env' profile PEGASUS_LITE_ENV_SOURCE"));
        return [];
    }
}
