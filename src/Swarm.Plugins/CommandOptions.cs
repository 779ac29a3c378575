namespace Swarm.Plugins;

/// <summary>The commands that transfer the files of some URL schemes. No shell is involved.</summary>
public sealed record CommandOptions
{
    /// <summary>The schemes, such as <c>hpss</c>. They replace those of a preset. Required.</summary>
    public IReadOnlyList<string> Schemes { get; init; } = [];

    /// <summary>
    /// The preset to use instead of commands: <c>xrdcp</c>, <c>rclone</c>, <c>gfal-copy</c>, <c>pelican</c> or
    /// <c>iget</c>; or <c>none</c> to turn the schemes off.
    /// </summary>
    public string? Preset { get; init; }

    /// <summary>The folders that are searched for the programs before <c>PATH</c>. Default none.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];

    /// <summary>
    /// The program and arguments that download <c>{url}</c> to <c>{file}</c>. <c>{host}</c> and <c>{path}</c> are the
    /// parts of the URL. Required without a preset.
    /// </summary>
    public IReadOnlyList<string> Get { get; init; } = [];

    /// <summary>
    /// The command that uploads <c>{file}</c> to <c>{url}</c> and creates its folders. It needs <c>list</c> or
    /// <c>missingExitCode</c>. Default: no uploads.
    /// </summary>
    public IReadOnlyList<string> Put { get; init; } = [];

    /// <summary>
    /// The command that renames <c>{url}</c> to <c>{toUrl}</c> or <c>{toPath}</c>, so that an upload can have a
    /// temporary name. Default none, which suits only storage that shows no partial files.
    /// </summary>
    public IReadOnlyList<string> Rename { get; init; } = [];

    /// <summary>The command that deletes the file <c>{url}</c>, such as a broken upload. Default none.</summary>
    public IReadOnlyList<string> Remove { get; init; } = [];

    /// <summary>
    /// The command that prints a line for each file at or below <c>{url}</c>: its size, its version and its path below
    /// the URL, separated by tabs; for a missing URL it prints nothing, or exits with <c>missingExitCode</c>. Default
    /// none: every URL is one file, which is never cached.
    /// </summary>
    public IReadOnlyList<string> List { get; init; } = [];

    /// <summary>The exit code for a file that does not exist, which fails a step at once. Default none.</summary>
    public int? MissingExitCode { get; init; }

    /// <summary>The exit code for a server that is down, for which a step waits. Default none.</summary>
    public int? UnreachableExitCode { get; init; }
}
