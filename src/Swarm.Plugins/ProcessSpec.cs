namespace Swarm.Plugins;

/// <summary>A program to run.</summary>
public sealed record ProcessSpec
{
    /// <summary>
    /// The program: a name found on PATH, or a path, relative to the working directory if it has a '/'.
    /// </summary>
    public required string FileName { get; init; }

    /// <summary>The arguments, passed unchanged and without a shell.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The working directory.</summary>
    public required string WorkingDirectory { get; init; }

    /// <summary>The complete environment.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>How long it may run; null for no limit.</summary>
    public TimeSpan? TimeLimit { get; init; }

    /// <summary>The file that it reads as its standard input; null for none.</summary>
    public string? InputPath { get; init; }

    /// <summary>The file that gets its standard output; null keeps only the tail.</summary>
    public string? OutputPath { get; init; }

    /// <summary>The file that gets its standard error; null keeps only the tail.</summary>
    public string? ErrorPath { get; init; }

    /// <summary>
    /// A file below the working directory that gets all of its standard output, instead of <see cref="OutputPath"/>.
    /// </summary>
    public string? OutputFile { get; init; }

    /// <summary>The same for its standard error; it may be the same file.</summary>
    public string? ErrorFile { get; init; }

    /// <summary>Regular expressions for lines of both streams: see <see cref="ProcessResult.FailureMatch"/>.</summary>
    public IReadOnlyList<string> FailurePatterns { get; init; } = [];

    /// <summary>The secrets to mask in <see cref="OutputPath"/>, <see cref="ErrorPath"/> and the tails.</summary>
    internal IReadOnlyList<string> Masked { get; init; } = [];

    /// <summary>The map element that it computes; null for none.</summary>
    internal int? Element { get; init; }

    /// <summary>Names it within its attempt, so that an adoption finds it again; null for a probe.</summary>
    internal string? Key { get; init; }

    /// <summary>The keys of ended programs whose results no adoption will ask for.</summary>
    internal IReadOnlyList<string> Forgets { get; init; } = [];

    /// <summary>Set if it is <c>podman run</c>.</summary>
    internal ConmonSpec? Conmon { get; init; }
}
