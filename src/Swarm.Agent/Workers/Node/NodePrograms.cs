using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Plugins;
using Swarm.Protocol;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>Runs one attempt's programs on a worker, with the same code as an agent.</summary>
internal sealed class NodePrograms(NodeContext node, Workspace workspace, Func<Report, Task> send) : IAsyncDisposable
{
    private static readonly TimeSpan s_logInterval = TimeSpan.FromSeconds(1);

    private LocalPrograms? _programs;

    /// <summary>The agent's path of the workspace.</summary>
    internal string AgentRoot { get; } = node.Agent.Run(workspace.Order.Activity, workspace.Order.Attempt);

    private TimeProvider Time => node.Runner.Time;

    internal string Localize(string text) => text.Replace(AgentRoot, workspace.Root, StringComparison.Ordinal);

    internal async Task<Report> EncloseAsync(Enclose order, CancellationToken cancellationToken)
    {
        StagedInput image = new(new DataRef.Relative(ProgramSetup.ImageFile), [.. order.ImagePaths.Select(Localize)])
        {
            Digest = order.ImageDigest is null ? null : ModelCodec.Decode(order.ImageDigest),
        };
        ProgramSetup setup = new(new InputLayout(workspace, []), [.. node.Hidden, .. order.Hidden])
        {
            PulledImage = image,
            CondaFolder = order.CondaFolder.Length > 0 ? order.CondaFolder : null,
        };
        _programs = new LocalPrograms(node.Runner, new ReadOnlyMounts(node.Runner), setup);
        PluginOutcome? refusal = await _programs.EncloseAsync([image], cancellationToken);
        return node.Leaving.IsCancellationRequested ? throw new SwarmException(ErrorCode.JobLost, node.WhyLeaving())
            : refusal is not null ? throw new SwarmException(refusal.Code, refusal.Message) : new Report();
    }

    internal async Task<Report> RunAsync(Program order, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(node.Leaving, cancellationToken);
        ProcessSpec process = ProcessOf(order);
        Task<Exit> running = RunToEndAsync(process, either.Token);
        LogForwarder[] logs = node.Own is null || !(order.LogsOutput || order.LogsError) ? [] :
        [
            new(OutputLog, content => send(new Report { OutputLog = content })),
            new(ErrorLog, content => send(new Report { ErrorLog = content })),
        ];
        try
        {
            for (bool hasEnded = logs.Length == 0; !hasEnded;)
            {
                await Signal.WaitAsync([running], s_logInterval, Time, CancellationToken.None);
                hasEnded = running.IsCompleted;
                await Task.WhenAll(logs.Select(log => log.ForwardAsync()));
            }

            return new Report { Exit = await running };
        }
        finally
        {
            await either.CancelAsync();
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Kills what is left of the programs.</summary>
    internal async Task<Collected> EndAsync(bool hasSucceeded)
    {
        Collected end = new()
        {
            Warning = hasSucceeded ? _programs!.TakeWarning() : "",
            HasUnfinishedOutput = _programs!.HasUnfinishedOutput,
        };
        await DisposeAsync();
        return end;
    }

    public ValueTask DisposeAsync() => _programs?.DisposeAsync() ?? default;

    private string OutputLog => node.Own is null ? workspace.OutputLog : Path.Combine(workspace.Root, "log.out");

    private string ErrorLog => node.Own is null ? workspace.ErrorLog : Path.Combine(workspace.Root, "log.err");

    private ProcessSpec ProcessOf(Program order)
    {
        bool namesGpus = GpuPool.Variables.Any(workspace.Order.Spec.Environment.ContainsKey);
        return LinkCodec.Read(order, Localize, (namesGpus ? [] : _programs!.GpuVariables).Concat(node.Variables)) with
        {
            InputPath = order.ReadsInput ? _programs!.StandardInputPath : null,
            OutputPath = order.LogsOutput ? OutputLog : null,
            ErrorPath = order.LogsError ? ErrorLog : null,
        };
    }

    private async Task<Exit> RunToEndAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        try
        {
            return LinkCodec.Write(await _programs!.RunAsync(process, cancellationToken));
        }
        catch (SwarmException) when (_programs!.Interruption is { } why)
        {
            return new Exit { Interruption = why };
        }
        catch (OperationCanceledException)
        {
            return new Exit { Interruption = node.WhyLeaving() };
        }
    }
}
