using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Text.Json;

namespace Swarm.Lab.Nodes;

/// <summary>The runner's end of a node: its process, here or through ssh, and the calls to it.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private const int MaxErrorLength = 600;

    private static readonly TimeSpan s_startLimit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_callLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_exitLimit = TimeSpan.FromSeconds(60);

    private readonly string _host;
    private readonly Process _process;
    private readonly Task<string> _errors;
    private readonly ConcurrentDictionary<long, TaskCompletionSource<NodeMessage>> _calls = [];
    private readonly SemaphoreSlim _writing = new(1);
    private readonly CancellationTokenSource _closing = new();
    private Task _reading = Task.CompletedTask;
    private Task _pinging = Task.CompletedTask;
    private long _lastId;

    private NodeProcess(string host, IReadOnlyList<string> command)
    {
        _host = host;
        string program = command[0].Contains('/') ? command[0] : SystemTool.Find(command[0])
            ?? throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"The lab's process on {host} did not start: '{command[0]}' is not on PATH. Install it.");
        command = [program, .. command.Skip(1)];

        // In a session of its own, Ctrl-C does not reach it, so the runner can wait until it has cleaned up.
        string[] words = SystemTool.Find("setsid") is { } setsid ? [setsid, "-w", .. command] : [.. command];
#pragma warning disable RS0030 // This project cannot reference HostProgram; SystemTool has searched PATH.
        _process = Process.Start(new ProcessStartInfo(words[0], words[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
#pragma warning restore RS0030
        _errors = _process.StandardError.ReadToEndAsync();
        Node = DispatchProxy.Create<INode, NodeProxy>();
        ((NodeProxy)Node).Call = CallAsync;
    }

    internal INode Node { get; }

    /// <summary>Starts a node and waits for its greeting.</summary>
    /// <param name="host">The host, for messages.</param>
    /// <param name="upload">A file to send to the command's input first; null for none.</param>
    /// <exception cref="SwarmException">It did not start.</exception>
    internal static async Task<NodeProcess> StartAsync(
        string host, IReadOnlyList<string> command, string? upload, CancellationToken cancellationToken)
    {
        NodeProcess node = new(host, command);
        try
        {
            await node.GreetAsync(upload).WaitAsync(s_startLimit, TimeProvider.System, cancellationToken);
            node._reading = node.ReadAsync();
            node._pinging = node.PingAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Closes the node's input, and waits until it has cleaned up.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _pinging.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _process.StandardInput.BaseStream.Dispose();
        using CancellationTokenSource late = new(s_exitLimit);
        await _process.WaitForExitAsync(late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _process.Kill();
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _process.Dispose();
        _closing.Dispose();
        _writing.Dispose();
    }

    private async Task GreetAsync(string? upload)
    {
        if (upload is not null)
        {
            // If the command has ended, its error output says why.
            await using FileStream file = File.OpenRead(upload);
            await file.CopyToAsync(_process.StandardInput.BaseStream, _closing.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.EndsWith(NodeMessage.Greeting, StringComparison.Ordinal))
            {
                return;
            }
        }

        throw await EndedAsync("did not start");
    }

    private async Task<SwarmException> EndedAsync(string what)
    {
        string errors = (await _errors).Trim().ReplaceLineEndings(" ");
        return new SwarmException(
            ErrorCode.PeerUnreachable,
            $"The lab's process on {_host} {what}: {Printable.Of(errors, MaxErrorLength)} Check that ssh logs in "
            + "without a prompt and that the host can run swarm, then run the experiment again to resume it.");
    }

    private async Task ReadAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            NodeMessage reply = JsonSerializer.Deserialize<NodeMessage>(line, ResultFolder.Json)!;
            _calls.GetValueOrDefault(reply.Id)?.TrySetResult(reply);
        }
    }

    private async Task PingAsync()
    {
        using PeriodicTimer timer = new(NodeServer.SilenceLimit / 9);
        while (await timer.WaitForNextTickAsync(_closing.Token))
        {
            await SendAsync(new NodeMessage(0) { Method = nameof(INode.GetTimeAsync) });
        }
    }

    private async Task SendAsync(NodeMessage call)
    {
        await _writing.WaitAsync(_closing.Token);
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(
                (byte[])[.. JsonSerializer.SerializeToUtf8Bytes(call, ResultFolder.Json), (byte)'\n'], _closing.Token);
        }
        finally
        {
            _writing.Release();
        }
    }

    private async Task<JsonElement?> CallAsync(string method, JsonElement[] arguments)
    {
        long id = Interlocked.Increment(ref _lastId);
        Task<NodeMessage> replied = (_calls[id] = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        try
        {
            // A broken pipe shows as the end of the replies.
            await SendAsync(new NodeMessage(id) { Method = method, Arguments = arguments })
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.WhenAny(replied, _reading).WaitAsync(s_callLimit, TimeProvider.System);
            NodeMessage reply = replied.IsCompleted ? await replied : throw await EndedAsync("has ended");
            return reply.Error is null ? reply.Result : throw new NodeException($"On {_host}: {reply.Error}");
        }
        catch (TimeoutException)
        {
            throw new NodeException($"On {_host}: {method} took more than {s_callLimit.TotalMinutes} minutes.");
        }
        finally
        {
            _calls.TryRemove(id, out _);
        }
    }
}
