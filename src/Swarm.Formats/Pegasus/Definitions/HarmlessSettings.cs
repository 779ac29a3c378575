namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The ignored settings that cannot change a result: they tune parts of Pegasus that Swarm lacks.</summary>
internal static class HarmlessSettings
{
    private static readonly string[] s_prefixes =
    [
        "pegasus.monitord.", "pegasus.dashboard.", "pegasus.metrics.", "pegasus.log.", "pegasus.integrity.",
        "pegasus.transfer.", "pegasus.stagein.", "pegasus.stageout.", "pegasus.file.cleanup.", "pegasus.register",
        "pegasus.catalog.workflow", "pegasus.catalog.master", "pegasus.dir.submit.", "pegasus.dir.create.",
        "pegasus.dir.staging.", "pegasus.job.aggregator", "pegasus.clusterer.", "pegasus.condor.logs.",
        "pegasus.selector.site", "pegasus.home.", "condor.periodic_", "condor.stream_", "condor.notif", "dagman.max",
    ];

    private static readonly HashSet<string> s_names =
    [
        "pegasus.mode", "pegasus.gridstart", "pegasus.gridstart.path", "pegasus.gridstart.stat",
        "pegasus.gridstart.kickstart.stat", "pegasus.diskspace", "pegasus.dir.usetimestamp", "pegasus.dir.exec",
        "pegasus.change.dir", "pegasus.create.dir", "pegasus.relative.submit.dir", "pegasus.code.generator",
        "condor.request_disk", "condor.rank", "condor.should_transfer_files", "condor.when_to_transfer_output",
    ];

    /// <summary>Whether a property or profile, in lower case, is one of them.</summary>
    internal static bool Includes(string name) =>
        s_names.Contains(name) || Array.Exists(s_prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Whether an option of the planner is one of them.</summary>
    internal static bool IncludesOption(string option) => option is ['-', 'v' or 'q' or 'X', ..]
        or "--verbose" or "--quiet" or "--cleanup" or "--nocleanup" or "--basename" or "-b" or "--dir"
        or "--relative-submit-dir" or "--staging-site" or "--job-prefix" or "--force-replan";
}
