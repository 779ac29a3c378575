using System.Collections.ObjectModel;

namespace Swarm.Analysis.Provenance;

/// <summary>
/// An activity with its latest attempt and its files. Secrets are removed from its command and options.
/// </summary>
public sealed record LineageRun(RunId Id, string Name, string Plugin, ActivityState State)
{
    /// <summary>The pattern of its name, such as <c>align-*</c>.</summary>
    public string Kind { get; init; } = Name;

    public int Attempt { get; init; } = 1;

    public string Agent { get; init; } = "";

    /// <summary>Broker time in microseconds since 1970; 0 unless it completed or failed.</summary>
    public long StartedMicros { get; init; }

    public long EndedMicros { get; init; }

    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The plugin's options, as NAME=VALUE.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The names of its environment variables.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>The modules, conda packages and image that its agent resolved, a line each.</summary>
    public string Environment { get; init; } = "";

    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>Whether it completed without running.</summary>
    public bool IsReused { get; init; }

    /// <summary>The run whose result it adopted, if the log names it. That run has the inputs.</summary>
    public RunId? ReusedFrom { get; init; }

    /// <summary>What it read; empty unless it completed or failed.</summary>
    public IReadOnlyList<LineageFile> Inputs { get; init; } = [];

    public IReadOnlyList<LineageFile> Outputs { get; init; } = [];

    /// <summary>The activities that it waited for by name. A lineage need not contain them.</summary>
    public IReadOnlyList<RunId> After { get; init; } = [];

    /// <summary>Its arguments as one line, quoted for a POSIX shell.</summary>
    public string CommandLine => Sdk.ShellWords.Join(Arguments);
}
