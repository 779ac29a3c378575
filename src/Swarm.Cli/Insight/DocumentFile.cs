namespace Swarm.Cli.Insight;

/// <summary>Checks the file to which a report or a graph is written, before the work is done.</summary>
internal static class DocumentFile
{
    /// <exception cref="FormatException">It is a folder, or its folder is missing.</exception>
    internal static FileInfo? Checked(FileInfo? file) =>
        file is null ? null
        : Directory.Exists(file.FullName) ? throw new FormatException($"'{file}' is a folder. Name a file with --to.")
        : file.Directory is { Exists: false } folder
            ? throw new FormatException($"There is no folder '{folder.FullName}'. Create it, or change --to.")
        : file;
}
