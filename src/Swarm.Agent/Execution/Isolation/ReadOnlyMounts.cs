using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Gives read-only mounts to programs without a sandbox or container: bubblewrap starts them in a mount namespace that
/// shows the host unchanged but for these mounts.
/// </summary>
internal sealed class ReadOnlyMounts(ProcessRunner runner)
{
    private static readonly string[] s_host = ["--dev-bind", "/", "/"];
    private static readonly TimeSpan s_probeLimit = TimeSpan.FromSeconds(30);

    // Null until a probe has given an answer.
    private volatile ProcessResult? _probe;

    private string Program => ProgramFinder.FindOwn(Sandbox.Program, runner.Options);

    /// <summary>The arguments of bubblewrap for a workspace's mounts.</summary>
    internal static IEnumerable<string> ArgumentsOf(Workspace workspace) =>
        workspace.Mounts.SelectMany(mount => new[] { "--ro-bind", mount.Source, mount.Target });

    /// <summary>How the read-only inputs of an activity may be shared on this host.</summary>
    /// <param name="isWorkerShared">Whether its worker sees the agent's root; null without a worker.</param>
    internal async ValueTask<InputSharing> SharingOfAsync(
        IActivityPlugin plugin, ActivitySpec spec, bool? isWorkerShared, CancellationToken cancellationToken)
    {
        if (!spec.Inputs.Any(input => input.IsReadOnly) || !plugin.SharesInputs(spec))
        {
            return default;
        }

        if (isWorkerShared == false)
        {
            // Nothing is mounted. The worker gets the files from the mount's source, which saves a copy here.
            return new InputSharing(MayLink: false, MayMount: true);
        }

        SandboxUse sandbox = runner.Options.Sandbox;
        bool isEnclosed = sandbox == SandboxUse.Always
            || EnvironmentOptions.HasContainer(spec) || spec.Options.ContainsKey(CommonOptions.Sandbox);
        bool mayMount = !plugin.WaitsElsewhere && isWorkerShared is null
            && (isEnclosed || (sandbox != SandboxUse.Never && await WorksAsync(cancellationToken)));
        return new InputSharing(MayLink: !isEnclosed, mayMount);
    }

    /// <summary>The same program with a workspace's mounts.</summary>
    internal ProcessSpec Wrap(ProcessSpec process, Workspace workspace) => workspace.Mounts.Count == 0 ? process
        : process with
        {
            FileName = Program,
            Arguments =
            [
                .. s_host, .. ArgumentsOf(workspace), "--chdir", process.WorkingDirectory, "--",
                process.FileName, .. process.Arguments,
            ],
        };

    private async ValueTask<bool> WorksAsync(CancellationToken cancellationToken)
    {
        ProcessResult result = _probe ?? await runner.RunAsync(
            new ProcessSpec
            {
                FileName = Program,
                Arguments = [.. s_host, "--ro-bind", "/etc", "/etc", "--", "/bin/sh", "-c", ":"],
                WorkingDirectory = "/",
                Environment = new Dictionary<string, string>(),
                TimeLimit = s_probeLimit,
            },
            cancellationToken);
        _probe = result.End == ProcessEnd.TimedOut ? null : result;
        return result is { End: ProcessEnd.Exited, ExitCode: 0 };
    }
}
