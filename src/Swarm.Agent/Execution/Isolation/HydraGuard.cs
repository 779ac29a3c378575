using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Ends MPICH's <c>mpiexec</c> when it tries to start ranks through <c>srun</c> or <c>ssh</c> from a sandbox or
/// container. Those commands cannot work there, and <c>mpiexec</c> does not notice that they fail: it waits for ever.
/// </summary>
/// <remarks>It runs the guard's script in place of any such command, and needs none for ranks on its host.</remarks>
internal static class HydraGuard
{
    /// <summary>What the script prints.</summary>
    internal const string Remedy =
        "mpiexec cannot start ranks through a batch system or ssh from the step's sandbox or container; remove its "
        + "options -launcher and -hosts, so that it starts them on this node";

    private const string Variable = "HYDRA_LAUNCHER_EXEC";

    // 0755, because an image may run as another user.
    private const ushort Executable = 0x1ed;

    // mpiexec forwards the message, which it would drop if the signal came at the same time.
    private static readonly string s_script = $"""
        #!/bin/sh
        echo {JobEnclosure.Quote($"swarm: {Remedy}")} >&2
        sleep 1 2>/dev/null
        kill $PPID

        """;

    private static readonly Lock s_writing = new();

    /// <summary>Writes the script beside the work folders, and names it in a program's variables.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal static IReadOnlyDictionary<string, string> AddTo(
        IReadOnlyDictionary<string, string> variables, string workspaceRoot)
    {
        if (variables.ContainsKey(Variable))
        {
            return variables;
        }

        string path = PathOf(workspaceRoot);
        try
        {
            lock (s_writing)
            {
                if (!File.Exists(path))
                {
                    File.WriteAllText(path, s_script);
                    FileCalls.SetMode(path, Executable);
                }
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }

        return new Dictionary<string, string>(variables) { [Variable] = path };
    }

    /// <summary>The mount of the script, if there is one. A batch job sees only the work folders.</summary>
    internal static IEnumerable<InputMount> MountsOf(Workspace workspace) =>
        PathOf(workspace.Root) is var path && File.Exists(path) ? [new InputMount(path, path)] : [];

    private static string PathOf(string workspaceRoot) => Path.Combine(workspaceRoot, "mpi-launcher");
}
