using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Swarm.Agent.Identity;
using Swarm.Agent.Peers;

namespace Swarm.Agent.Lab;

/// <summary>
/// Connection middleware that adds emulated latency and loss to incoming peer connections, transparently to links,
/// transfers and pings. Datagrams bypass it, so it attaches a <see cref="DatagramWay"/> that delays or drops them
/// before decryption.
/// </summary>
internal static class LabDoor
{
    // How long data in flight may take to drain when a connection closes.
    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(3);

    /// <summary>Wraps the connections of authenticated agents.</summary>
    /// <param name="next">The next middleware.</param>
    /// <param name="network">Returns the emulated network; null if emulation is off.</param>
    /// <param name="time">The clock.</param>
    internal static ConnectionDelegate Lengthen(
        ConnectionDelegate next, Func<LabNetwork?> network, TimeProvider time) =>
        connection => network()?.With(CallerOf(connection)) is { } ways
            ? CarryAsync(connection, next, ways, time) : next(connection);

    private static string CallerOf(ConnectionContext connection) =>
        connection.Items.TryGetValue(typeof(ConnectionNote), out object? note)
        && note is ConnectionNote { Verdict.Who: { Kind: PrincipalKind.Agent } who } ? who.Name : "";

    private static async Task CarryAsync(
        ConnectionContext connection, ConnectionDelegate next, (LabWay Here, LabWay Back) ways, TimeProvider time)
    {
        IDuplexPipe near = connection.Transport;
        Pipe here = new();
        Pipe back = new();
        using CancellationTokenSource over = new(Timeout.InfiniteTimeSpan, time);
        using CancellationTokenRegistration _ =
            connection.ConnectionClosed.UnsafeRegister(_ => over.CancelAfter(s_farewell), null);
        Task coming = ways.Here.CarryAsync(near.Input, here.Writer, over.Token);
        Task going = ways.Back.CarryAsync(back.Reader, near.Output, over.Token);
        connection.Transport = new LongPipe(here.Reader, back.Writer);
        connection.Features.Set<DatagramWay>(ways.Here.CarryAsync);
        try
        {
            await next(connection);
        }
        finally
        {
            await here.Reader.CompleteAsync();
            await back.Writer.CompleteAsync();
            near.Input.CancelPendingRead();
            over.CancelAfter(s_farewell);
            await Task.WhenAll(coming, going);
            connection.Transport = near;
        }
    }

    private sealed record LongPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
