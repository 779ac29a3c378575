using Swarm.Agent.Execution.Services;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Plugins.Batch;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>
/// A worker's files and programs of one attempt. They outlive the calls that work on them, one after the other, and
/// disposal leaves nothing.
/// </summary>
internal sealed class NodeAttempt(NodeContext node) : IAsyncDisposable
{
    // The folder of a campaign goes with its last attempt, while another may just be starting.
    private static readonly Lock s_folders = new();

    private readonly CancellationTokenSource _ending = new();
    private Task _calls = Task.CompletedTask;
    private Workspace? _workspace;

    internal RunningClock Clock => node.Clock;

    internal NodePrograms? Programs { get; private set; }

    /// <summary>Null if the worker shares the agent's workspace.</summary>
    internal InputReceiver? Inputs { get; private set; }

    /// <inheritdoc cref="Inputs"/>
    internal OutputSender? Outputs { get; private set; }

    /// <summary>The root of the workspace if the worker shares the agent's; else null.</summary>
    internal string? SharedRoot => node.Own is null ? _workspace?.Root : null;

    /// <summary>How long it is kept without a connection.</summary>
    internal TimeSpan Lease { get; private set; }

    /// <summary>What has ended it. A later call reports that again, because the first report may be lost.</summary>
    internal Failure? Failure { get; set; }

    /// <summary>Makes the call that the agent has asked for. Not thread-safe, and not allowed after disposal.</summary>
    internal Task CallAsync(Link.LinkClient agent, string ticket, CancellationToken closed) =>
        _calls = NodeCall.RunAsync(this, agent, ticket, _calls, [closed, _ending.Token]);

    /// <exception cref="SwarmException">The agent wants to continue it, and it has not begun.</exception>
    internal void Begin(Begin order)
    {
        if (_workspace is not null)
        {
            Outputs?.OnConnectionLost();
            return;
        }

        _workspace = !order.IsResumed ? WorkspaceOf(order)
            : throw new SwarmException(ErrorCode.JobLost, "it has come back without the attempt's programs");
        Lease = TimeSpan.FromMicroseconds(Math.Min(order.LeaseMicros, LinkCodec.MaxMicros));
        Programs = new NodePrograms(node, _workspace);
        if (node.Own is null)
        {
            string[] way = [node.Agent.Runs, Path.GetDirectoryName(_workspace.Root)!, _workspace.Root];
            if (!way.All(SharedFiles.Revalidate))
            {
                throw new IOException($"it does not see '{_workspace.Root}'");
            }

            return;
        }

        lock (s_folders)
        {
            Directory.CreateDirectory(_workspace.Root);
        }

        Inputs = new InputReceiver(_workspace.Root, node.Cache, node.Sharing);
        Outputs = new OutputSender(_workspace, Inputs.Known, Programs.AgentRoot);
    }

    /// <summary>The service that another of this worker's attempts is.</summary>
    internal LocalService ServiceOf(Begin other) => new(WorkspaceOf(other));

    /// <summary>If the worker is leaving, lets the agent finish a shared run alone. No call may be open.</summary>
    internal Task SaveExitsAsync(string run) =>
        node is { Own: null, Leaving.IsCancellationRequested: true } && Failure is null && Programs is { } programs
            ? programs.SaveExitsAsync(run) : Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _calls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
        Inputs?.Dispose();
        await (Programs?.DisposeAsync() ?? default);
        if (node.Own is not null && _workspace is not null)
        {
            FolderRemoval.Remove(_workspace.Root);
            lock (s_folders)
            {
                FileCalls.TryRemoveEmpty(Path.GetDirectoryName(_workspace.Root)!);
            }
        }
    }

    private Workspace WorkspaceOf(Begin order) => new(node.Own ?? node.Agent, LinkCodec.Read(order));
}
