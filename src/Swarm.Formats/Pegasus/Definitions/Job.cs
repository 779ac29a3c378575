using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A job of a workflow: a program or a sub-workflow.</summary>
internal sealed record Job(string Id, Position At)
{
    /// <summary>The program; null for a sub-workflow.</summary>
    public TransformationName? Program { get; init; }

    /// <summary>The logical name of a sub-workflow's file; null for a program.</summary>
    public string? WorkflowFile { get; init; }

    /// <summary>The program's arguments, or the planner's options for a sub-workflow.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    public string? Stdin { get; init; }

    public string? Stdout { get; init; }

    public string? Stderr { get; init; }

    /// <summary>Its files, each once, including those of its streams.</summary>
    public IReadOnlyList<FileUse> Uses { get; init; } = [];

    public Annotations Annotations { get; init; } = Annotations.None;
}
