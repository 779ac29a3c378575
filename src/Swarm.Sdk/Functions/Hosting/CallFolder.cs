using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Keeps the files that a call leaves in the working directory from the next call of its activity.</summary>
/// <param name="path">The working directory, before the first call.</param>
internal sealed class CallFolder(string path)
{
    private readonly HashSet<string> _kept =
    [
        ValueFiles.Value, ValueFiles.Attachments,
        .. new DirectoryInfo(path).GetFileSystemInfos().Select(one => one.Name),
    ];

    /// <summary>Deletes what the last call has added.</summary>
    internal void Clear() => Delete(FindAdded());

    /// <summary>The same, but first copies the files of its result, which is returned with their new paths.</summary>
    internal object? ClearExcept(object? result, Type type)
    {
        FileSystemInfo[] added = FindAdded();
        if (added.Length > 0 && ValueContracts.MayHaveAttachments(type))
        {
            string folder = Directory.CreateDirectory(Path.Combine(path, $".swarm-result-{Guid.NewGuid():N}")).FullName;
            new ResultWriter(folder, ValueFiles.Value).WriteValue(result, type);
            result = new ValueReader(folder).ReadResult(ValueFiles.Value, type);
        }

        Delete(added);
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

    // NFS keeps a deleted file under such a name for as long as it is open.
    private FileSystemInfo[] FindAdded() => Array.FindAll(
        new DirectoryInfo(path).GetFileSystemInfos(),
        one => !_kept.Contains(one.Name) && !one.Name.StartsWith(".nfs", StringComparison.Ordinal));
}
