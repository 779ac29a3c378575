using System.IO.Enumeration;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Steering;

/// <summary>Makes the files that a program in the swarm has created or changed the outputs of its activity.</summary>
internal sealed class WrittenFiles
{
    /// <summary>The output folder of that activity.</summary>
    internal const string Folder = "written";

    private static readonly EnumerationOptions s_all = new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    private readonly string _outputs;
    private readonly string[] _folders;
    private readonly string _state;
    private readonly HashSet<FileVersion> _given;

    /// <summary>Notes the files that the program gets.</summary>
    /// <param name="outputs">The output folder.</param>
    /// <param name="folders">Where to look. An output is named by its path in the first of these that has it.</param>
    /// <param name="state">The folder with the SDK's own files, which may lie in one of those.</param>
    internal WrittenFiles(string outputs, string[] folders, string state)
    {
        (_outputs, _folders, _state) = (outputs, folders, state);
        _given = [.. folders.SelectMany(FilesIn)];
    }

    /// <summary>Moves the written files into the output folder. Any that cannot be moved become leftovers.</summary>
    internal void Collect()
    {
        foreach (string folder in _folders.Where(Directory.Exists))
        {
            foreach (FileVersion file in FilesIn(folder).Where(file => !_given.Contains(file)).ToArray())
            {
                string output = Path.Combine(_outputs, Path.GetRelativePath(folder, file.Path));
                try
                {
                    Directory.CreateDirectory(Path.GetDirectoryName(output)!);
                    File.Move(file.Path, output);
                }
                catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
                {
                    // The agent warns of leftovers.
                }
            }
        }
    }

    private static bool IsPlain(ref FileSystemEntry entry) =>
        !entry.Attributes.HasFlag(FileAttributes.ReparsePoint) && !Leftovers.IsIgnored(entry.FileName.ToString());

    private FileSystemEnumerable<FileVersion> FilesIn(string folder) =>
        new(folder, (ref entry) => new(entry.ToFullPath(), entry.Length, entry.LastWriteTimeUtc), s_all)
        {
            ShouldRecursePredicate = (ref entry) => IsPlain(ref entry) && entry.ToFullPath() != _state,
            ShouldIncludePredicate =
                (ref entry) => IsPlain(ref entry) && !entry.IsDirectory && !SpecialFiles.Is(entry.ToFullPath()),
        };

    private readonly record struct FileVersion(string Path, long SizeBytes, DateTimeOffset Changed);
}
