using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Testbed;

/// <summary>
/// A loop-mounted file system, ext4 by default, for simulating power cuts. The image holds only what was synced or
/// written back.
/// </summary>
/// <remarks>
/// A cut shuts down the whole file system between two writes. Copying the image would not be atomic: its first blocks
/// would be older than its last.
/// </remarks>
internal sealed partial class LoopDisk : IAsyncDisposable
{
    private const uint ShutDown = 0x8004587D;
    private const uint WithoutWritingTheJournal = 2;
    private const int FolderForReading = 0x90000;

    private readonly string _folder;

    private LoopDisk(string folder) => _folder = folder;

    /// <summary>The mount point, before and after a cut.</summary>
    public string Path => System.IO.Path.Combine(_folder, "m");

    /// <summary>Creates and mounts a disk below an existing folder or a new temporary one.</summary>
    public static async Task<LoopDisk> CreateAsync(
        int sizeMiB, string? under = null, string kind = "ext4", string[]? options = null)
    {
        LoopDisk disk = new(under is null
            ? Directory.CreateTempSubdirectory("swarm-disk-").FullName
            : Directory.CreateDirectory(System.IO.Path.Combine(under, "disk")).FullName);
        Directory.CreateDirectory(disk.Path);
        await SystemTool.RunAsync("truncate", "-s", $"{sizeMiB}M", disk.Image());
        await SystemTool.RunAsync(
            $"mkfs.{kind}", ["-q", kind == "ext4" ? "-F" : "-f", .. options ?? [], disk.Image()]);
        await disk.MountAsync();
        return disk;
    }

    /// <summary>Cuts the power: no further write reaches the disk. Writers should be stopped first.</summary>
    public void CutPower()
    {
        using SafeFileHandle folder = Open(Path, FolderForReading);
        uint how = WithoutWritingTheJournal;
        if (folder.IsInvalid || Control(folder, ShutDown, ref how) != 0)
        {
            throw new InvalidOperationException(
                $"the disk cannot be shut down: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");
        }
    }

    /// <summary>Remounts the disk. The journal is replayed and unsynced data is lost.</summary>
    public async Task RestorePowerAsync()
    {
        // A mount namespace created meanwhile keeps the old file system alive, and mounting the same file would return
        // it. Nothing writes to the image any more, so a copy is equivalent.
        await SystemTool.RunAsync("umount", "-l", Path);
        await SystemTool.RunAsync("cp", "--sparse=always", Image(), $"{Image()}.next");
        File.Move($"{Image()}.next", Image(), overwrite: true);
        await MountAsync();
    }

    // Unmounts lazily, so that a run that failed with a server still running reports its own error.
    public async ValueTask DisposeAsync()
    {
        await SystemTool.RunAsync("umount", "-l", Path);
        Directory.Delete(_folder, recursive: true);
    }

    private string Image() => System.IO.Path.Combine(_folder, "image");

    private Task MountAsync() => SystemTool.RunAsync("mount", "-o", "loop", Image(), Path);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, nuint request, ref uint argument);
}
