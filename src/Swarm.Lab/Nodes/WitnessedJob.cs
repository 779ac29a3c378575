using System.Globalization;

namespace Swarm.Lab.Nodes;

/// <summary>Wraps activities in a script that records their executions outside the swarm and can fail them.</summary>
internal static class WitnessedJob
{
    /// <summary>The variable with the agent's folder, which ends with a slash.</summary>
    internal const string FolderVariable = "LAB_FOLDER";

    internal const string SpeedVariable = "LAB_SPEED";

    private const string Shell = "shell";
    private const string WitnessFile = "\"${LAB_FOLDER}witness\"";

    /// <summary>The text of the script.</summary>
    internal static string Script
    {
        get
        {
            using StreamReader text = new(typeof(WitnessedJob).Assembly.GetManifestResourceStream("job.sh")!);
            return $$"""
                {{text.ReadToEnd()}}
                lab_begin() { {{ExecutionRecord.Shell(WitnessFile, "begin")}}; }
                lab_end() { {{ExecutionRecord.Shell(WitnessFile, "end")}}; }
                lab_run "$@"

                """;
        }
    }

    /// <summary>Whether an activity can be wrapped: a command, or a replay of a time and of local outputs.</summary>
    internal static bool CanWrap(ActivitySpec job) => job.Plugin switch
    {
        Shell => job.Options.Keys.All(key => key == Shell),
        "noop" => job.Options.Keys.All(key => key is "sleep" or "bytes")
            && job.Outputs.All(output => output is DataRef.Relative),
        _ => false,
    } && !job.IsRepeatable;

    internal static ActivitySpec Wrap(ActivitySpec job) => !CanWrap(job) ? job : job with
    {
        Plugin = Shell,
        Options = new Dictionary<string, string>(),
        Arguments = ["/bin/sh", "-c", ". \"${LAB_FOLDER}job.sh\"", "job", .. CommandOf(job)],
    };

    private static IEnumerable<string> CommandOf(ActivitySpec job)
    {
        if (job.Plugin == Shell)
        {
            return job.Options.TryGetValue(Shell, out string? shell) ? [shell, "-c", .. job.Arguments] : job.Arguments;
        }

        // The script computes with the time, so nothing but a number may reach it.
        _ = double.TryParse(job.Options.GetValueOrDefault("sleep"), CultureInfo.InvariantCulture, out double seconds);
        string[] sizes = job.Options.GetValueOrDefault("bytes", "0").Split(',');
        return
        [
            "lab_replay", seconds.ToString("0.######", CultureInfo.InvariantCulture),
            .. job.Outputs.Cast<DataRef.Relative>()
                .SelectMany((output, i) => new[] { $"./{output.Path}", sizes.ElementAtOrDefault(i) ?? "0" }),
        ];
    }
}
