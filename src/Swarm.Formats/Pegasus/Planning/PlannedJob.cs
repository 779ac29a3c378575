namespace Swarm.Formats.Pegasus.Planning;

/// <summary>What later jobs need to know of a job.</summary>
/// <param name="Name">The activity that completes when the job has.</param>
/// <param name="SourceOf">Finds a file that it writes; null after an error.</param>
internal sealed record PlannedJob(string Name, Func<string, FileSource?> SourceOf)
{
    /// <summary>The files that the jobs of a sub-workflow write, if they are known.</summary>
    internal IEnumerable<string> InnerFiles { get; init; } = [];
}
