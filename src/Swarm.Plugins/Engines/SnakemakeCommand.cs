using Swarm.Model;

namespace Swarm.Plugins.Engines;

/// <summary>The command that runs Snakemake within an activity's cores and memory.</summary>
internal static class SnakemakeCommand
{
    // A total would also cap the jobs that these send elsewhere, or replace the resources of a profile.
    private static readonly string[] s_ownLimits =
        ["--profile", "--workflow-profile", "--executor", "-e", "--cluster", "--slurm", "--drmaa", "--kubernetes"];

    /// <summary>The program and its arguments.</summary>
    internal static string[] Of(ActivityContext context)
    {
        // A project comes without the times of its files and without .snakemake, so an outdated output of a run by hand
        // would pass for a current one.
        bool isProject = EngineProjects.IsProject(context.Spec);
        string[] start = isProject ? ["--forceall"] : ["--snakefile", context.Arguments[0]];
        List<string> own = [.. context.Arguments.Skip(isProject ? 0 : 1)];
        string[] total = [];
        if (context.Spec.Resources.MemoryBytes >> 20 is > 0 and var mib && !HasOwnLimits(context))
        {
            // Only the last --resources counts, and in it the last value of a name.
            total = ["--resources", $"mem_mb={mib}"];
            if (own.FindLastIndex(word => word is "--resources" or "--res") is >= 0 and var index)
            {
                own.Insert(index + 1, total[1]);
            }
        }

        // The last option ends the list of resources, which would swallow the targets.
        int cores = Math.Max(1, (int)context.Spec.Resources.Cores);
        return ["snakemake", .. start, "--cores", $"{cores}", .. total, "--nocolor", .. own];
    }

    private static bool HasOwnLimits(ActivityContext context) =>
        context.Environment.ContainsKey("SNAKEMAKE_PROFILE")
        || context.Arguments.Any(word => s_ownLimits.Any(option => word.StartsWith(option, StringComparison.Ordinal)))
        || new[] { "", WorkflowFolderOf(context) }
            .Any(folder => Directory.Exists(Path.Combine(context.WorkingDirectory, folder, "profiles/default")));

    private static string WorkflowFolderOf(ActivityContext context) =>
        EngineProjects.IsProject(context.Spec) ? "workflow" : Path.GetDirectoryName(context.Arguments[0]) ?? "";
}
