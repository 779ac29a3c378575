using System.Globalization;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// A private network namespace that lets the sandboxed programs of one attempt reach each other. An idle process keeps
/// it alive.
/// </summary>
internal sealed class SandboxNetwork : IAsyncDisposable
{
    // Prints its process id once the namespace exists.
    private const string HolderScript = "echo $$; exec sleep infinity";
    private const string NoteFile = "network";

    private static readonly TimeSpan s_startTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task<ProcessResult> _holder;
    private readonly string _enter;

    private SandboxNetwork(ProcessRunner runner, IProgramGroup group, Workspace workspace)
    {
        _enter = ProgramFinder.FindOwn("nsenter", runner.Options);
        _holder = group.RunAsync(
            new ProcessSpec
            {
                Key = ProgramGroup.HelperKey,
                FileName = ProgramFinder.FindOwn(Sandbox.Program, runner.Options),
                Arguments =
                    ["--unshare-user", "--unshare-net", "--ro-bind", "/", "/", "--", "/bin/sh", "-c", HolderScript],
                WorkingDirectory = workspace.Root,
                Environment = RunEnvironment.Read(runner.Options, []),
                OutputPath = Path.Combine(workspace.Root, NoteFile),
            },
            _stop.Token).AsTask();
    }

    /// <summary>The process that holds the namespace; 0 if this host cannot create one.</summary>
    internal int Holder { get; private set; }

    /// <summary>The command prefix that runs a program in the namespace.</summary>
    internal IReadOnlyList<string> EnterArguments =>
        [_enter, "--preserve-credentials", $"--user=/proc/{Holder}/ns/user", $"--net=/proc/{Holder}/ns/net", "--"];

    internal static async ValueTask<SandboxNetwork> StartAsync(
        ProcessRunner runner, IProgramGroup group, Workspace workspace, CancellationToken cancellationToken)
    {
        SandboxNetwork network = new(runner, group, workspace);
        string note = Path.Combine(workspace.Root, NoteFile);
        try
        {
            for (int poll = 0; poll < s_startTimeout / s_pollInterval && !network._holder.IsCompleted; poll++)
            {
                if (File.Exists(note) && await File.ReadAllTextAsync(note, cancellationToken) is [.. { } pid, '\n'])
                {
                    network.Holder = int.Parse(pid, CultureInfo.InvariantCulture);
                    break;
                }

                await Task.Delay(s_pollInterval, runner.Time, cancellationToken);
            }

            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await ((Task)_holder).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }
}
