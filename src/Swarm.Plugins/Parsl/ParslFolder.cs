using System.Globalization;
using System.Text;
using Swarm.Model;
using Swarm.Plugins.Python;

namespace Swarm.Plugins.Parsl;

/// <summary>
/// A folder in the working directory with the module <c>swarm_parsl</c>, Parsl's logs and the progress file.
/// </summary>
internal sealed class ParslFolder : IDisposable
{
    private const string Module = "swarm_parsl.py";
    private const int MaxProgressBytes = 64;

    // Opened before the script starts, so that a link in its place cannot lead the agent out of a sandbox.
    // An adopted script therefore shows no progress.
    private readonly FileStream? _progress;

    internal ParslFolder(ActivityContext context)
    {
        string name = $".parsl-{Digest.Of(Encoding.UTF8.GetBytes(context.Folder)).Short}";
        FullName = Path.Combine(context.WorkingDirectory, name);
        if (context.HasKept(FullName))
        {
            return;
        }

        Directory.CreateDirectory(FullName);
        File.WriteAllText(Path.Combine(FullName, Module), EmbeddedScript.Read(Module));
        File.WriteAllText(Path.Combine(FullName, "swarm_driver.py"), EmbeddedScript.Read("driver.py"));
        _progress = new FileStream(
            Path.Combine(FullName, "progress"), FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, 0);
    }

    /// <summary>Its absolute path.</summary>
    internal string FullName { get; }

    /// <summary>The script's task counts; null until it has submitted a task.</summary>
    internal ActivityProgress? ReadProgress()
    {
        Span<byte> bytes = stackalloc byte[MaxProgressBytes];
        int count = _progress is null ? 0 : RandomAccess.Read(_progress.SafeFileHandle, bytes, 0);
        string text = Encoding.ASCII.GetString(bytes[..count]);
        return text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [string first, string second]
            && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out long done)
            && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out long tasks)
            && tasks > 0 && done <= tasks
                ? new ActivityProgress($"{done} of {tasks} tasks", (double)done / tasks) : null;
    }

    /// <summary>Deletes it, so that no output pattern matches its files.</summary>
    internal void Delete()
    {
        // NFS keeps a folder that has an open file.
        _progress?.Dispose();
        try
        {
            Directory.Delete(FullName, recursive: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The script removed or locked it. What remains is deleted with the workspace.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _progress?.Dispose();
}
