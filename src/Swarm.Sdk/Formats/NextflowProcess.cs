using System.Text.RegularExpressions;

namespace Swarm.Sdk.Formats;

/// <summary>Finds the Nextflow process of a recorded task.</summary>
internal static partial class NextflowProcess
{
    /// <summary>Whether Nextflow ran the instance.</summary>
    internal static bool Ran(WfInstance instance) =>
        "Nextflow".Equals(instance.RuntimeSystem, StringComparison.OrdinalIgnoreCase);

    /// <summary>The process as the name of a step; null if it cannot be one.</summary>
    internal static string? StepOf(WfTask task)
    {
        string process = TaskSuffix().Replace(task.Name, "");

        // The workflows that enclose a process come first, so the end of a long name says most.
        process = process[Math.Max(0, process.Length - Names.MaxActivityName)..];
        return Names.ProblemOf(process) is null && !char.IsLowSurrogate(process[0]) ? process : null;
    }

    // Nextflow names a task "PROCESS (tag)". WfCommons turns that into "PROCESS__tag__ID7", or "PROCESS_ID7".
    [GeneratedRegex(@"(?: \(.*\)|(?:__.*_)?_ID[0-9]+)$", RegexOptions.NonBacktracking)]
    private static partial Regex TaskSuffix();
}
