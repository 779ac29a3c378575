namespace Swarm.Sdk.Formats;

/// <summary>
/// A WfFormat (WfCommons) workflow instance, independent of format version: tasks, files and execution measurements.
/// </summary>
public sealed record WfInstance
{
    /// <summary>The workflow's name.</summary>
    public required string Name { get; init; }

    /// <summary>The description, or null.</summary>
    public string? Description { get; init; }

    /// <summary>When the document was created, or null.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>The workflow system that ran it, or null.</summary>
    public string? RuntimeSystem { get; init; }

    /// <summary>The version of that system, or null.</summary>
    public string? RuntimeSystemVersion { get; init; }

    /// <summary>The tasks.</summary>
    public required IReadOnlyList<WfTask> Tasks { get; init; }

    /// <summary>The files that tasks read and write.</summary>
    public IReadOnlyList<WfFile> Files { get; init; } = [];

    /// <summary>The machines it ran on.</summary>
    public IReadOnlyList<WfMachine> Machines { get; init; } = [];

    /// <summary>
    /// The time from the first task's start to the last task's end, in seconds; null if not recorded.
    /// </summary>
    public double? MakespanSeconds { get; init; }

    /// <summary>The start time; null if not recorded.</summary>
    public DateTimeOffset? ExecutedAt { get; init; }
}
