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

    private readonly ProgressFile? _progress;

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
        _progress = new ProgressFile(FullName);
    }

    /// <summary>Its absolute path.</summary>
    internal string FullName { get; }

    /// <summary>The script's task counts; null until it has submitted a task.</summary>
    internal ActivityProgress? ReadProgress() => _progress?.Read();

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
