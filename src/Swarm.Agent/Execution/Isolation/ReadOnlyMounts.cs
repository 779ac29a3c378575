using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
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

    /// <summary>The arguments of bubblewrap for some mounts.</summary>
    internal static IEnumerable<string> ArgumentsOf(IEnumerable<InputMount> mounts) =>
        mounts.SelectMany(mount => new[] { "--ro-bind", mount.Source, mount.Target });

    /// <summary>Whether the programs of an activity run in a sandbox or container, and so see only its files.</summary>
    internal bool IsEnclosed(ActivitySpec spec, CampaignOwner owner) =>
        RequiredIsolation.GetReason(owner, runner.Options) is not null
        || EnvironmentOptions.HasContainer(spec) || spec.Options.ContainsKey(CommonOptions.Sandbox);

    /// <summary>Whether the programs of an activity can get mounts on this host.</summary>
    internal async ValueTask<bool> MayMountAsync(RunOrder order, CancellationToken cancellationToken) =>
        IsEnclosed(order.Spec, order.Owner)
        || (runner.Options.Sandbox != SandboxUse.Never && await WorksAsync(cancellationToken));

    /// <summary>The same program with some mounts.</summary>
    internal ProcessSpec Wrap(ProcessSpec process, IReadOnlyList<InputMount> mounts) => mounts.Count == 0 ? process
        : process with
        {
            FileName = Program,
            Arguments =
            [
                .. s_host, .. ArgumentsOf(mounts), "--chdir", process.WorkingDirectory, "--",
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
