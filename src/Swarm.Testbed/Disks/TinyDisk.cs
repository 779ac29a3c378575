namespace Swarm.Testbed;

/// <summary>A tmpfs of a few megabytes below a run's folder. Requires root.</summary>
internal sealed class TinyDisk : IAsyncDisposable
{
    private TinyDisk(string path) => Folder = path;

    internal string Folder { get; }

    internal static async Task<TinyDisk> MountAsync(string path, int mebibytes)
    {
        Directory.CreateDirectory(path);
        await SystemTool.RunAsync("mount", "-t", "tmpfs", "-o", $"size={mebibytes}m", "tmpfs", path);
        return new TinyDisk(path);
    }

    /// <summary>
    /// A wrapper command that execs a program with such a disk in a mount namespace of its own, so that the disk ends
    /// with the program. Without root it needs user namespaces.
    /// </summary>
    internal static string[] Prefix(string path, int mebibytes) =>
    [
        SystemTool.Find("unshare") ?? "unshare",
        .. Environment.IsPrivilegedProcess ? (string[])[] : ["--map-root-user"],
        "--mount", "/bin/sh", "-c", $"mount -t tmpfs -o size={mebibytes}m,mode=700 tmpfs \"$0\" && exec \"$@\"", path,
    ];

    public async ValueTask DisposeAsync() => await SystemTool.RunAsync("umount", "-l", Folder);
}
