using Swarm.Agent.Platform;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A temporary folder that is deleted after the test.</summary>
internal sealed class TempFolder : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    internal string Path { get; } = Directory.CreateTempSubdirectory("swarm-test-").FullName;

    public void Dispose()
    {
        FolderRemoval.Remove(Path);
    }

    internal string Below(params string[] names) => System.IO.Path.Combine([Path, .. names]);

    internal string Write(string name, string text, bool executable = false)
    {
        string path = Below(name);
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        if (executable)
        {
            FileCalls.SetMode(path, 0x1ed);
        }

        return path;
    }

    /// <summary>Waits until a file exists.</summary>
    internal static async Task WaitForFileAsync(string path)
    {
        TaskCompletionSource seen = new();
        using FileSystemWatcher watcher = new(System.IO.Path.GetDirectoryName(path)!);
        watcher.Created += (_, _) => seen.TrySetResult();
        watcher.Renamed += (_, _) => seen.TrySetResult();
        watcher.EnableRaisingEvents = true;
        while (!File.Exists(path))
        {
            await seen.Task.WaitAsync(s_timeout);
            seen = new TaskCompletionSource();
        }
    }
}
