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

    public async ValueTask DisposeAsync() => await SystemTool.RunAsync("umount", "-l", Folder);
}
