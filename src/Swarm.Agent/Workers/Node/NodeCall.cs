using System.Collections.Concurrent;
using System.Net.Sockets;
using Google.Protobuf;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Services;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>A worker's side of one call: it obeys and answers the agent's orders for an attempt.</summary>
internal sealed class NodeCall(NodeAttempt attempt, MessagePipe<Order, Report> pipe, CancellationTokenSource ending)
{
    private readonly ConcurrentDictionary<int, KeyedProgram> _running = [];
    private readonly TaskSet _tasks = new();
    private Socket? _service;

    private NodePrograms Programs => attempt.Programs!;

    /// <param name="earlier">The attempt's earlier calls, which have to end first.</param>
    /// <param name="ends">Each aborts the call.</param>
    internal static async Task RunAsync(
        NodeAttempt attempt, Link.LinkClient agent, string ticket, Task earlier, CancellationToken[] ends)
    {
        await Task.Yield();
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ends);
        using Grpc.Core.AsyncDuplexStreamingCall<Report, Order> call = agent.Run(cancellationToken: ending.Token);
        await using MessagePipe<Order, Report> pipe = new(call.ResponseStream, call.RequestStream, default);
        await pipe.TrySendAsync(new Report { Ticket = ticket });
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await new NodeCall(attempt, pipe, ending).ServeAsync();
    }

    private async Task ServeAsync()
    {
        try
        {
            await (attempt.Failure is { } old ? pipe.SendAsync(new Report { Failure = old }) : Task.CompletedTask);

            // After a failure the agent ends the call. Ending it here could discard the report.
            while (await pipe.ReadAsync() is { } order)
            {
                await (attempt.Failure is null ? AnswerAsync(order.Id, () => ObeyAsync(order)) : Task.CompletedTask);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await _tasks.WhenAllAsync();
            _service?.Dispose();
        }

        if (_tasks.Failed.IsCompleted)
        {
            throw new InvalidOperationException("an attempt has failed unexpectedly", await _tasks.Failed);
        }
    }

    private async Task AnswerAsync(int id, Func<Task<Report?>> work)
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
            attempt.Failure ??= new()
            {
                Code = (int)(known?.Code ?? ErrorCode.JobLost),
                Message = (known ?? failure).Message,
                Cause = (int)(known?.Facts.Cause ?? StatusCause.None),
            };
            answer = new Report { Failure = attempt.Failure };
        }
        catch
        {
            // The agent would wait for the answer for ever.
            await ending.CancelAsync();
            throw;
        }

        answer?.Id = id;
        answer?.SuspendedMicros = attempt.Clock.SuspendedMicros;
        await (answer is null ? Task.CompletedTask : pipe.TrySendAsync(answer));
    }

    private async Task<Report?> ObeyAsync(Order order)
    {
        switch (order.KindCase)
        {
            case Order.KindOneofCase.Fingerprint:
                return new Report { Fingerprint = $"{HostFingerprint.DigestOf(LinkCodec.Read(order.Fingerprint))}" };
            case Order.KindOneofCase.ConnectService:
                return await ConnectAsync(attempt.ServiceOf(order.ConnectService));
            case Order.KindOneofCase.KillService:
                await attempt.ServiceOf(order.KillService).KillAsync(ending.Token);
                return new Report { ServiceData = ByteString.Empty };
            case Order.KindOneofCase.ServiceData:
                await SocketRelay.TryWriteAsync(_service!, order.ServiceData, ending.Token);
                return null;
            case Order.KindOneofCase.Begin:
                attempt.Begin(order.Begin);
                return null;
            case Order.KindOneofCase.Entries:
                Entry[] entries = [.. order.Entries.All.Select(piece => piece.Entry)];
                Array.ForEach(entries, entry => entry.LinkTarget = Programs.Localize(entry.LinkTarget));
                attempt.Inputs!.OnEntries(entries);
                return new Report { Missing = await attempt.Inputs.SettleAsync(ending.Token) };
            case Order.KindOneofCase.Content:
                Array.ForEach([.. order.Content.All], attempt.Inputs!.OnContent);
                return null;
            case Order.KindOneofCase.Settle:
                return new Report { Missing = await attempt.Inputs!.SettleAsync(ending.Token) };
            case Order.KindOneofCase.Enclose:
                Enclose(order);
                return null;
            case Order.KindOneofCase.Start:
                Start(order);
                return null;
            case Order.KindOneofCase.Stop:
                await (_running.GetValueOrDefault(order.Stop)?.Stop.CancelAsync() ?? Task.CompletedTask);
                return null;
            case Order.KindOneofCase.Collect:
                return new Report { Collected = await CollectAsync(order.Collect) };
            default:
                throw new FormatException("it does not know an order of its agent; upgrade it");
        }
    }

    private async Task<Report> ConnectAsync(LocalService service)
    {
        if (await service.TryConnectAsync(ending.Token) is not { } socket)
        {
            return new Report { ServiceData = ByteString.Empty };
        }

        _service = socket;
        _tasks.Start(() => SocketRelay.SendAsync(
            socket, piece => pipe.TrySendAsync(new Report { ServiceData = piece }), ending.Token));
        return new Report();
    }

    private void Enclose(Order order)
    {
        Task enclosing = Programs.EncloseAsync(order.Enclose);
        _tasks.Start(() => AnswerAsync(order.Id, async () =>
        {
            await enclosing.WaitAsync(ending.Token);
            return new Report();
        }));
    }

    private void Start(Order order)
    {
        KeyedProgram program = _running[order.Id] = Programs.GetOrAdd(order.Start, ending.Token);
        if (order.Start.Key.Length == 0)
        {
            _tasks.Start(program.RunOnceAsync);
        }

        _tasks.Start(() => AnswerAsync(order.Id, async () =>
        {
            Exit exit = await Programs.FollowAsync(order.Start, program, pipe.SendAsync, ending.Token);
            _running.TryRemove(order.Id, out _);
            return new Report { Exit = exit };
        }));
    }

    private async Task<Collected> CollectAsync(Collect order)
    {
        Collected end = order.IsLast ? await Programs.EndAsync(order.HasSucceeded).WaitAsync(ending.Token) : new();
        if (!order.IsLast && attempt.SharedRoot is { } root)
        {
            end.IsTorn = !RemoteWriters.TryScan(root);
            return end;
        }

        end.IsTorn = attempt.Outputs is { } outputs
            && !await outputs.SendAsync(order, files => pipe.SendAsync(new Report { Files = files }), ending.Token);
        return end;
    }
}
