using Swarm.Model;

namespace Swarm.Formats.Yaml;

/// <summary>A workflow, catalog or properties file that is being read.</summary>
/// <param name="fullPath">Its path.</param>
/// <param name="root">The folder that it must be in; empty for any.</param>
/// <param name="diagnostics">Receives its errors and warnings.</param>
internal sealed class SourceFile(string fullPath, string root, Diagnostics diagnostics)
{
    /// <summary>The maximum size of a file.</summary>
    internal const int MaxBytes = 256 << 20;

    /// <summary>Its name in messages: relative if it is below the current folder.</summary>
    internal string Name { get; } = Shown(fullPath);

    /// <summary>The folder against which its relative paths are resolved.</summary>
    internal string Folder { get; } = Path.GetDirectoryName(fullPath) ?? "/";

    internal Diagnostics Diagnostics => diagnostics;

    /// <summary>The maximum size of this file.</summary>
    internal int Limit { get; init; } = MaxBytes;

    /// <summary>A full path as messages show it.</summary>
    internal static string Shown(string fullPath) =>
        Path.GetRelativePath(".", fullPath) is var near && near.StartsWith("..", StringComparison.Ordinal)
            ? fullPath : near;

    internal Position At(int line) => new(Name, line);

    /// <summary>Its text; null after an error.</summary>
    internal string? ReadText()
    {
        if (!RefPath.IsWithin(Path.GetFullPath(fullPath), root))
        {
            diagnostics.Error(
                At(0),
                "an agent imports this sub-workflow, and reads only the inputs of its job",
                "list the file in the job's 'uses' with 'forPlanning: true'");
            return null;
        }

        try
        {
            using FileStream bytes = File.OpenRead(fullPath);
            return TextDecoding.Read(bytes, Limit);
        }
        catch (FormatException unusable)
        {
            diagnostics.Error(
                At(0), $"the file {unusable.Message}", $"name a text file of up to {Limit >> 20} MiB, saved as UTF-8");
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            diagnostics.Error(
                At(0),
                File.Exists(fullPath) ? "the file cannot be read" : "there is no such file",
                "check its path and permissions");
        }

        return null;
    }
}
