using System.ComponentModel;
using System.Reflection;
using System.Text.Json;

namespace Swarm.Lab.Nodes;

/// <summary>
/// Serves a node on standard input and output. When the input ends or stays silent, it undoes everything, so a runner
/// that is killed or disconnected leaves nothing behind.
/// </summary>
internal sealed class NodeServer(INode node, TextWriter output)
{
    /// <summary>How long the runner may be silent. It calls several times within this.</summary>
    internal static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(90);

    private readonly Lock _gate = new();

    /// <summary>Serves this host until the input ends.</summary>
    internal static async Task ServeAsync(Stream input, Stream output, CancellationToken cancellationToken)
    {
        await using Node node = new();
        await new NodeServer(node, new StreamWriter(output)).RunAsync(new StreamReader(input), cancellationToken);
    }

    internal async Task RunAsync(TextReader input, CancellationToken cancellationToken)
    {
        List<Task> calls = [];
        try
        {
            Send(NodeMessage.Greeting);
            while (await input.ReadLineAsync(CancellationToken.None).AsTask()
                .WaitAsync(SilenceLimit, TimeProvider.System, cancellationToken) is { } line)
            {
                calls.RemoveAll(call => call.IsCompleted);
                calls.Add(AnswerAsync(JsonSerializer.Deserialize<NodeMessage>(line, ResultFolder.Json)!));
            }
        }
        catch (Exception gone) when (gone is TimeoutException or JsonException)
        {
            // The runner is unreachable, or ended within a line.
        }
        finally
        {
            // Calls in progress fail soon once their processes have ended.
            await node.ResetAsync();
            await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AnswerAsync(NodeMessage call)
    {
        // A call that blocks must not delay the reading of the next.
        await Task.Yield();
        NodeMessage reply = new(call.Id);
        try
        {
            MethodInfo method = typeof(INode).GetMethod(call.Method!)!;
            object?[] arguments =
            [
                .. method.GetParameters().Zip(
                    call.Arguments,
                    (parameter, value) => value.Deserialize(parameter.ParameterType, ResultFolder.Json)),
            ];
            Task task = (Task)method.Invoke(node, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
            await task;
            object? result = method.ReturnType.GetProperty("Result")?.GetValue(task);
            reply = reply with { Result = JsonSerializer.SerializeToElement(result, ResultFolder.Json) };
        }
        catch (Exception failure) when (failure is SystemException or SwarmException or Win32Exception)
        {
            reply = reply with { Error = failure.Message };
        }

        Send(JsonSerializer.Serialize(reply, ResultFolder.Json));
    }

    private void Send(string line)
    {
        lock (_gate)
        {
            output.WriteLine(line);
            output.Flush();
        }
    }
}
