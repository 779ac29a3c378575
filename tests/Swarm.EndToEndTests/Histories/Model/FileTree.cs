using System.Text;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The files and empty folders below a folder, in memory. A link counts as its target.</summary>
internal sealed class FileTree
{
    private const string EmptyFolder = "(empty folder)";
    private const string Executable = "(executable) ";

    private readonly SortedDictionary<string, string> _entries = new(StringComparer.Ordinal);

    internal FileTree(params IEnumerable<KeyValuePair<string, string>> entries)
    {
        foreach ((string path, string content) in entries)
        {
            _entries[path] = content;
        }
    }

    /// <summary>The content of each path, with one character for each byte. A single file has the empty path.</summary>
    internal IReadOnlyDictionary<string, string> Entries => _entries;

    internal IEnumerable<string> Files =>
        _entries.Where(entry => entry.Value != EmptyFolder).Select(entry => entry.Key);

    /// <summary>Reads a file or a folder, without Swarm's own files; empty if there is none.</summary>
    internal static FileTree Read(string path)
    {
        if (File.Exists(path))
        {
            string mark = File.GetUnixFileMode(path).HasFlag(UnixFileMode.UserExecute) ? Executable : "";
            return new FileTree(KeyValuePair.Create("", mark + Encoding.Latin1.GetString(File.ReadAllBytes(path))));
        }

        if (!Directory.Exists(path))
        {
            return new FileTree();
        }

        string[] names = [.. Directory.GetFileSystemEntries(path).Select(entry => Path.GetFileName(entry))
            .Where(name => !name.StartsWith(".swarm", StringComparison.Ordinal))];
        return names.Length == 0
            ? new FileTree(KeyValuePair.Create("", EmptyFolder))
            : Merge(names.Select(name => Read(Path.Combine(path, name)).Under(name)));
    }

    internal static FileTree Merge(IEnumerable<FileTree> trees) => new(trees.SelectMany(tree => tree._entries));

    internal FileTree Under(string folder) =>
        new(_entries.Select(entry => KeyValuePair.Create(Path.Join(folder, entry.Key), entry.Value)));

    /// <summary>The file or the content of the folder at a path.</summary>
    internal FileTree At(string path) => path.Length == 0 ? this : new(_entries
        .Where(entry => $"{entry.Key}/".StartsWith($"{path}/", StringComparison.Ordinal))
        .Select(entry => KeyValuePair.Create(entry.Key[path.Length..].TrimStart('/'), entry.Value)));

    internal void Write(string folder)
    {
        foreach ((string name, string content) in _entries)
        {
            string path = Path.Join(folder, name);
            Directory.CreateDirectory(content == EmptyFolder ? path : Path.GetDirectoryName(path)!);
            if (content.StartsWith(Executable, StringComparison.Ordinal))
            {
                File.WriteAllBytes(path, Encoding.Latin1.GetBytes(content[Executable.Length..]));
                File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.UserExecute);
            }
            else if (content != EmptyFolder)
            {
                File.WriteAllBytes(path, Encoding.Latin1.GetBytes(content));
            }
        }
    }

    public override string ToString() => string.Join('\0', _entries);
}
