using Swarm.Model;

namespace Swarm.Plugins.Engines;

/// <summary>The command that runs Snakemake within an activity's cores and memory.</summary>
internal static class SnakemakeCommand
{
    // A total would also cap the jobs that these send elsewhere, or replace the resources of a profile.
    private static readonly string[] s_ownLimits =
        ["--profile", "--workflow-profile", "--executor", "-e", "--cluster", "--slurm", "--drmaa", "--kubernetes"];

    // The summary lists the rules' outputs, which are results also if they are up to date.
    private const string ProjectScript =
        $"""snakemake --summary "$@" >{EngineProjects.SummaryFile} 2>/dev/null </dev/null; exec snakemake "$@" """;

    /// <summary>The program and its arguments.</summary>
    internal static string[] Of(ActivityContext context)
    {
        bool isProject = EngineProjects.IsProject(context.Spec);
        string[] start = isProject
            ? ["/bin/sh", "-c", ProjectScript, "snakemake"] : ["snakemake", "--snakefile", context.Arguments[0]];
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

        // The mark of a failed job tells a retry when that job began.
        string[] keep = isProject ? ["--keep-incomplete"] : [];

        // The last option ends the list of resources, which would swallow the targets.
        int cores = Math.Max(1, (int)context.Spec.Resources.Cores);
        return [.. start, .. keep, "--cores", $"{cores}", .. total, "--nocolor", .. own];
    }

    /// <summary>
    /// The part of Snakemake's error output that is about the last failed rule: what its program printed last, its name
    /// and its files. The lines after that are the same for every failure.
    /// </summary>
    internal static string CauseIn(string errors)
    {
        string[] lines = errors.Split('\n');
        int at = Array.FindLastIndex(lines, line => line.StartsWith("Error in rule ", StringComparison.Ordinal));
        if (at < 0 || lines.Skip(at).Contains("RuleException:"))
        {
            return errors;
        }

        // Snakemake 9 prints an exception that only quotes the failed command between the program's lines and its own.
        int end = Array.LastIndexOf(lines, "RuleException:", at);
        if (end < 0 || !lines[end + 1].StartsWith("CalledProcessError", StringComparison.Ordinal)
            || lines[end..at].Any(line => line.StartsWith("Error in rule ", StringComparison.Ordinal)))
        {
            end = at;
        }

        IEnumerable<string> printed = Enumerable.Reverse(lines[..end]).SkipWhile(line => line is ['[', .., ']'])
            .TakeWhile(line => line.Length > 0).Take(2).Reverse();
        IEnumerable<string> files = lines[(at + 1)..].TakeWhile(line => line.StartsWith(' '))
            .Where(line => line.TrimStart().Split(':')[0] is "output" or "log");
        return string.Join('\n', [.. printed, lines[at], .. files]);
    }

    private static bool HasOwnLimits(ActivityContext context) =>
        context.Environment.ContainsKey("SNAKEMAKE_PROFILE")
        || context.Arguments.Any(word => s_ownLimits.Any(option => word.StartsWith(option, StringComparison.Ordinal)))
        || new[] { "", WorkflowFolderOf(context) }
            .Any(folder => Directory.Exists(Path.Combine(context.WorkingDirectory, folder, "profiles/default")));

    private static string WorkflowFolderOf(ActivityContext context) =>
        EngineProjects.IsProject(context.Spec) ? "workflow" : Path.GetDirectoryName(context.Arguments[0]) ?? "";
}
