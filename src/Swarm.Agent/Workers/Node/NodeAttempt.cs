using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Plugins.Batch;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>A worker's side of one attempt: it obeys the agent's orders, and leaves nothing when they end.</summary>
internal sealed class NodeAttempt : IAsyncDisposable
{
    // The folder of a campaign goes with its last attempt, while another may just be starting.
    private static readonly Lock s_folders = new();

    private readonly NodeContext _node;
    private readonly MessagePipe<Order, Report> _pipe;
    private readonly CancellationTokenSource _ending;
    private readonly ConcurrentDictionary<int, CancellationTokenSource> _running = [];
    private readonly TaskSet _tasks = new();
    private Workspace? _workspace;
    private NodePrograms? _programs;
    private InputReceiver? _inputs;
    private OutputSender? _outputs;

    private NodeAttempt(NodeContext node, MessagePipe<Order, Report> pipe, CancellationTokenSource ending) =>
        (_node, _pipe, _ending) = (node, pipe, ending);

    internal static async Task RunAsync(NodeContext node, Link.LinkClient agent, string ticket, CancellationToken ended)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ended);
        using Grpc.Core.AsyncDuplexStreamingCall<Report, Order> call = agent.Run(cancellationToken: ending.Token);
        await using MessagePipe<Order, Report> pipe = new(call.ResponseStream, call.RequestStream, default);
        await using NodeAttempt attempt = new(node, pipe, ending);
        bool isWell = await pipe.TrySendAsync(new Report { Ticket = ticket });

        // After a failure the agent ends the call. Ending it here could discard the report.
        while (await pipe.ReadAsync() is { } order)
        {
            isWell = isWell && await attempt.AnswerAsync(order.Id, () => attempt.ObeyAsync(order));
        }
    }

    public async ValueTask DisposeAsync()
    {
        _inputs?.Dispose();
        await _ending.CancelAsync();
        await _tasks.WhenAllAsync();
        await (_programs?.DisposeAsync() ?? default);
        if (_node.Own is not null && _workspace is not null)
        {
            FolderRemoval.Remove(_workspace.Root);
            lock (s_folders)
            {
                FileCalls.TryRemoveEmpty(Path.GetDirectoryName(_workspace.Root)!);
            }
        }

        if (_tasks.Failed.IsCompleted)
        {
            throw new InvalidOperationException("an attempt has failed unexpectedly", await _tasks.Failed);
        }
    }

    private async Task<bool> AnswerAsync(int id, Func<Task<Report?>> work)
    {
        Report? answer;
        try
        {
            answer = await work();
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException
            or FormatException)
        {
            SwarmException? known = failure is IOException disk && DiskFailure.IsFull(disk)
                ? new(ErrorCode.DiskFull, "its disk is full; give it a larger one with --scratch")
                : failure as SwarmException;
            answer = new Report
            {
                Failure =
                    new() { Code = (int)(known?.Code ?? ErrorCode.JobLost), Message = (known ?? failure).Message },
            };
        }
        catch
        {
            // The agent would wait for the answer for ever.
            await _ending.CancelAsync();
            throw;
        }

        answer?.Id = id;
        return answer is null || (await _pipe.TrySendAsync(answer) && answer.Failure is null);
    }

    private async Task<Report?> ObeyAsync(Order order)
    {
        switch (order.KindCase)
        {
            case Order.KindOneofCase.Fingerprint:
                return new Report { Fingerprint = $"{HostFingerprint.DigestOf(LinkCodec.Read(order.Fingerprint))}" };
            case Order.KindOneofCase.Begin:
                Begin(order.Begin);
                return null;
            case Order.KindOneofCase.Entries:
                Entry[] entries = [.. order.Entries.All.Select(piece => piece.Entry)];
                Array.ForEach(entries, entry => entry.LinkTarget = _programs!.Localize(entry.LinkTarget));
                _inputs!.OnEntries(entries);
                return new Report { Missing = await _inputs.SettleAsync(_ending.Token) };
            case Order.KindOneofCase.Content:
                Array.ForEach([.. order.Content.All], _inputs!.OnContent);
                return null;
            case Order.KindOneofCase.Settle:
                return new Report { Missing = await _inputs!.SettleAsync(_ending.Token) };
            case Order.KindOneofCase.Enclose:
                StartTask(order.Id, token => _programs!.EncloseAsync(order.Enclose, token));
                return null;
            case Order.KindOneofCase.Start:
                StartTask(order.Id, token => _programs!.RunAsync(order.Start, token));
                return null;
            case Order.KindOneofCase.Stop:
                await (_running.GetValueOrDefault(order.Stop)?.CancelAsync() ?? Task.CompletedTask);
                return null;
            case Order.KindOneofCase.Collect:
                Collected end = order.Collect.IsLast ? await _programs!.EndAsync(order.Collect.HasSucceeded) : new();
                end.IsTorn = _outputs is not null && !await _outputs.SendAsync(order.Collect, _ending.Token);
                return new Report { Collected = end };
            default:
                throw new FormatException("it does not know an order of its agent; upgrade it");
        }
    }

    private void Begin(Begin order)
    {
        _workspace = new Workspace(_node.Own ?? _node.Agent, LinkCodec.Read(order));
        _programs = new NodePrograms(_node, _workspace, _pipe.SendAsync);
        if (_node.Own is null)
        {
            string[] way = [_node.Agent.Runs, Path.GetDirectoryName(_workspace.Root)!, _workspace.Root];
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

        _inputs = new InputReceiver(_workspace.Root, _node.Cache, _node.Sharing);
        _outputs = new OutputSender(
            _workspace, _inputs.Known, _programs.AgentRoot, files => _pipe.SendAsync(new Report { Files = files }));
    }

    private void StartTask(int id, Func<CancellationToken, Task<Report>> work)
    {
        CancellationToken stopped = (_running[id] = new CancellationTokenSource()).Token;
        _tasks.Start(async () =>
        {
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(stopped, _ending.Token);
            await AnswerAsync(id, async () => await work(either.Token));
            _running.TryRemove(id, out _);
        });
    }
}
