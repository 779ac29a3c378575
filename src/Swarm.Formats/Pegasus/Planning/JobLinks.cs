using Swarm.Formats.Pegasus.Definitions;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>A job with its place in the workflow.</summary>
/// <param name="Job">The job.</param>
/// <param name="Reads">The files that it reads and that have a source.</param>
/// <param name="Writes">The files that it writes; only the final version of a file is staged out.</param>
/// <param name="After">The activities that it waits for without reading their outputs.</param>
internal sealed record JobLinks(
    Job Job,
    IReadOnlyList<(FileUse Use, FileSource Source)> Reads,
    IReadOnlyList<FileUse> Writes,
    IReadOnlyList<string> After)
{
    /// <summary>For a sub-workflow: finds a file that an ancestor writes, whether or not the job lists it.</summary>
    internal Func<string, FileSource?> Upstream { get; init; } = _ => null;

    /// <summary>For a sub-workflow: the files of the sub-workflows that are its parents.</summary>
    internal IEnumerable<string> SiblingFiles { get; init; } = [];
}
