using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Workers.Node;

/// <summary>Chooses what programs inherit from their worker: the listed variables and modules of a batch job.</summary>
/// <param name="folder">The worker's own folder.</param>
/// <param name="worker">The worker's name.</param>
internal sealed class NodeVariables(ExecutionOptions options, string folder, string worker, TimeProvider time)
{
    private static readonly Lock s_writing = new();

    private readonly Dictionary<string, string> _forContainers = RunEnvironment.Read(options, []);
    private readonly Dictionary<string, string> _forHost = RunEnvironment.Read(options, RunEnvironment.JobNames);
    private readonly string? _moduleCommand = JobEnvironment.ModuleCommandOf(options);

    /// <summary>Null if the worker is in no Slurm job.</summary>
    internal LauncherGuard? Launchers { get; } = LauncherGuard.Of(folder, Environment.GetEnvironmentVariable, time);

    /// <exception cref="SwarmException">The disk is full.</exception>
    internal Dictionary<string, string> Of(ActivitySpec spec, bool isSandboxed)
    {
        bool hasContainer = EnvironmentOptions.HasContainer(spec);
        Dictionary<string, string> variables = new(hasContainer ? _forContainers : _forHost)
        {
            [NodeFolder.Variable] = worker,
        };
        if (!hasContainer && !isSandboxed && _moduleCommand is { } text)
        {
            variables.TryAdd("BASH_ENV", Write(text));
        }

        return variables;
    }

    // Attempts share the file, because only functions with equal variables share a warm host.
    private string Write(string text)
    {
        string path = Path.Combine(folder, $"module-{Digest.Of(Encoding.UTF8.GetBytes(text))}.bash");
        lock (s_writing)
        {
            if (!File.Exists(path))
            {
                DurableFile.Replace(path, text);
            }
        }

        return path;
    }
}
