using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Keeps the files that a call leaves in the working directory from the next call of its activity.</summary>
/// <param name="path">The working directory, before the first call.</param>
internal sealed class CallFolder(string path)
{
    private const int MayWrite = 2;

    private readonly ConcurrentDictionary<string, HashSet<string>> _kept = new()
    {
        [path] = [ValueFiles.Value, ValueFiles.Attachments, Leftovers.Folder, .. NamesIn(path)],
    };

    private readonly CallLeftovers _leftovers = new(path);

    /// <summary>Also covers an input folder, or the folder of an input file, before a call gets that.</summary>
    internal void AddInput(string input)
    {
        // Others may write to a folder that is read in place. No call can, so nothing there is a call's.
        string folder = Directory.Exists(input) ? input : Path.GetDirectoryName(input)!;
        if (!_kept.ContainsKey(folder) && Access(Encoding.UTF8.GetBytes($"{folder}\0"), MayWrite) == 0)
        {
            _kept.TryAdd(folder, NamesIn(folder));
        }
    }

    /// <summary>Whether a call has made a file in the working directory, as opposed to a link to another.</summary>
    internal bool HasMade(string file) => new FileInfo(file).LinkTarget is null
        && Path.GetDirectoryName(file) is { } folder
        && (folder == path ? !_kept[path].Contains(Path.GetFileName(file)) : HasMade(folder));

    /// <summary>Takes away what the last call has added.</summary>
    /// <param name="call">The number of that call.</param>
    internal void Clear(int call) => Remove(FindAdded(), call);

    /// <summary>The same, but first moves the files of its result, which is returned with their new paths.</summary>
    internal object? ClearExcept(object? result, Type type, int call)
    {
        FileSystemInfo[] added = FindAdded();
        if (added.Length > 0 && ValueContracts.MayHaveAttachments(type))
        {
            string folder = Directory.CreateDirectory(Path.Combine(path, $".swarm-result-{Guid.NewGuid():N}")).FullName;
            new ResultWriter(folder, ValueFiles.Value) { Scratch = this }.WriteValue(result, type);
            result = new ValueReader(folder).ReadResult(ValueFiles.Value, type);
        }

        Remove(added, call);
        return result;
    }

    private static void Delete(FileSystemInfo[] entries)
    {
        foreach (FileSystemInfo entry in entries)
        {
            if (entry is DirectoryInfo { LinkTarget: null } folder && !OperatingSystem.IsWindows())
            {
                // An unpacked archive may be write-protected.
                folder.UnixFileMode |= UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
                Delete(folder.GetFileSystemInfos());
            }

            entry.Delete();
        }
    }

    private static HashSet<string> NamesIn(string folder) => [.. EntriesOf(folder).Select(one => one.Name)];

    private static FileSystemInfo[] EntriesOf(string folder) =>
        new DirectoryInfo(folder) is { Exists: true } found ? found.GetFileSystemInfos() : [];

    [DllImport("libc", EntryPoint = "access")]
    private static extern int Access(byte[] path, int mode);

    private void Remove(FileSystemInfo[] added, int call) =>
        Delete(Array.FindAll(added, entry => !_leftovers.TryKeep(entry, call)));

    // NFS keeps a deleted file under such a name for as long as it is open.
    private FileSystemInfo[] FindAdded() =>
    [
        .. _kept.SelectMany(folder => EntriesOf(folder.Key).Where(
            one => !folder.Value.Contains(one.Name) && !one.Name.StartsWith(".nfs", StringComparison.Ordinal))),
    ];
}
