using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Makes batch jobs of the jobs of a site that submits to a batch system.</summary>
internal sealed class BatchMapping(ImportContext context)
{
    /// <summary>How the properties begin that name the plugin for a site's jobs.</summary>
    internal const string PluginPrefix = "swarm.plugin.";

    internal const string Shell = "shell";

    private const string HTCondor = "htcondor";

    /// <summary>The plugins that can run a job.</summary>
    internal static IReadOnlyList<string> Plugins { get; } = [Shell, "slurm", HTCondor, "lsf", "pbs", "flux"];

    /// <summary>The plugins that properties name for sites; null for none.</summary>
    internal static Dictionary<string, string>? PluginsOf(IEnumerable<Property> properties, Diagnostics diagnostics)
    {
        Dictionary<string, string>? plugins = null;
        foreach (Property one in properties.Where(one => one.Key.StartsWith(PluginPrefix, StringComparison.Ordinal)))
        {
            (plugins ??= [])[one.Key[PluginPrefix.Length..]] = one.Value;
            if (!Plugins.Contains(one.Value))
            {
                diagnostics.Error(
                    one.At, $"{Diagnostics.Quote(one.Value)} runs no jobs", "write " + string.Join(" or ", Plugins));
            }
        }

        return plugins;
    }

    /// <summary>The activity with the plugin of its site, and with the batch system's view of its resources.</summary>
    internal ActivitySpec Apply(ActivitySpec activity, Profiles profiles, string site)
    {
        string? system = SystemOf(profiles);
        string plugin = context.Options.Plugins?.GetValueOrDefault(site) ?? Choose(system, profiles, site);
        if (system is not (null or HTCondor) && (context.Options.FollowsPlanner || plugin != Shell))
        {
            activity = ByTasks(activity, WithKnownMemory(profiles, system, plugin, site), plugin);
        }

        if (plugin == Shell)
        {
            WarnOfUnused(profiles, site);
            return activity;
        }

        string? project = profiles.Text("pegasus.project")?.Trim('"');
        (string, string?)[] options = plugin == HTCondor
            ?
            [
                ("constraint", profiles.Text("condor.requirements")),
                ("flags", project is null ? null : $"MY.ProjectName=\"{project}\""),
            ]
            :
            [
                ("queue", profiles.Text("pegasus.queue")), ("account", project),
                ("flags", WithoutOuterQuotes(profiles.Text("pegasus.glite.arguments"))),
            ];
        return With(activity with { Plugin = plugin }, [.. options, ("nodes", profiles.Text("pegasus.nodes"))]);
    }

    // Properties often quote the whole value, which still stands for several flags.
    private static string? WithoutOuterQuotes(string? flags) =>
        flags is ['"', .. var inner, '"'] && !inner.Contains('"') ? inner : flags;

    private static string? SystemOf(Profiles profiles)
    {
        string? named = profiles.Text("condor.grid_resource")?.ToLowerInvariant()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault(word => word != "batch");
        return named switch
        {
            _ when profiles.Has("pegasus.style", "condor") => null,
            "condor" => HTCondor,
            "fork" => null,
            null when profiles.Has("pegasus.style", "glite") || profiles.Has("pegasus.style", "ssh") => "unknown",
            _ => named,
        };
    }

    // Pegasus requests a task for each core and memory for each task, and takes the run time as the wall time.
    private static ActivitySpec ByTasks(ActivitySpec activity, Profiles profiles, string plugin)
    {
        long nodes = profiles.Count("pegasus.nodes") ?? 1;
        long tasks = profiles.Count("pegasus.ppn") ?? (long)Math.Ceiling(activity.Resources.Cores / nodes);
        long cores = Math.Max(nodes * tasks, (long)Math.Ceiling(activity.Resources.Cores));
        activity = activity with
        {
            Resources = new Resources(
                (int)Math.Min(cores * 1000, int.MaxValue),
                (long)(((double?)profiles.TotalMemoryBytes * nodes) ?? ((double?)profiles.MemoryBytes * cores) ?? 0),
                activity.Resources.Gpus),
        };
        if (plugin is Shell or HTCondor)
        {
            return activity;
        }

        TimeSpan? runtime = profiles.Runtime is { } time ? TimeSpan.FromMinutes(Math.Ceiling(time.TotalMinutes)) : null;
        return With(
            activity with { TimeLimit = activity.TimeLimit ?? runtime },
            [("tasks-per-node", tasks > 1 ? $"{tasks}" : null)]);
    }

    private static ActivitySpec With(ActivitySpec activity, (string Key, string? Value)[] options) => activity with
    {
        Options = Maps.Merge(
            options.Where(one => one.Value is not null).ToDictionary(one => one.Key, one => one.Value!),
            activity.Options),
    };

    // Swarm does not know whether another batch system counts memory for each core, and a guess may give terabytes.
    private Profiles WithKnownMemory(Profiles profiles, string system, string plugin, string site)
    {
        if (plugin != Shell || Plugins.Contains(system) || profiles.TotalMemoryBytes is not null
            || profiles.MemoryBytes is not { } bytes || !(profiles.MilliCores > 1000))
        {
            return profiles;
        }

        context.Diagnostics.Caution(
            PositionOfSystem(profiles),
            $"agents run the jobs of {Diagnostics.Quote(site)}, so 'pegasus.memory' limits a whole job and not each "
            + "core; 'globus.totalmemory' sets another limit");
        return profiles with { TotalMemoryBytes = bytes };
    }

    private static Position PositionOfSystem(Profiles profiles) =>
        (profiles.Settings.GetValueOrDefault("condor.grid_resource") ?? profiles.Settings["pegasus.style"]).At;

    private string Choose(string? system, Profiles profiles, string site)
    {
        if (profiles.Has("condor.universe", "local") || profiles.Has("condor.universe", "scheduler"))
        {
            return Shell;
        }

        if (system is null)
        {
            // Most workflows name a pool only because Pegasus needs one.
            bool isPool = site != PhysicalFile.LocalSite || profiles.Has("condor.universe", "vanilla");
            return isPool && context.Options.HasHTCondor && !context.Options.Sites.ContainsKey(site) ? HTCondor : Shell;
        }

        Position at = PositionOfSystem(profiles);
        if (!context.Options.FollowsPlanner)
        {
            context.Diagnostics.Warn(
                at,
                $"without --as-pegasus, agents run the jobs of the batch site {Diagnostics.Quote(site)} themselves, "
                + "and 'pegasus.memory' limits a whole job and not each core");
        }
        else if (!Plugins.Contains(system))
        {
            context.Diagnostics.Error(
                at,
                $"the batch system of the site {Diagnostics.Quote(site)} is {Diagnostics.Quote(system)}",
                $"set the property {PluginPrefix}{Printable.Of(site)} to {string.Join(" or ", Plugins)}");
        }

        return context.Options.FollowsPlanner ? system : Shell;
    }

    private void WarnOfUnused(Profiles profiles, string site)
    {
        if (profiles.Count("pegasus.nodes") > 1)
        {
            context.Diagnostics.Warn(
                profiles.Settings["pegasus.nodes"].At,
                $"'pegasus.nodes' is ignored: agents run the jobs of {Diagnostics.Quote(site)} on one machine each");
        }

        if (profiles.Settings.TryGetValue("condor.requirements", out Property? requirements))
        {
            context.Diagnostics.Warn(requirements.At, "'condor.requirements' is ignored: agents have no ClassAds");
        }
    }
}
