using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Lab;

/// <summary>
/// Connection middleware that adds emulated latency and loss to incoming peer connections, transparently to links,
/// transfers and pings. Datagrams bypass it, so it attaches a <see cref="DatagramFilter"/> that delays or drops them
/// before decryption.
/// </summary>
internal static class LatencyInjector
{
    // How long data in flight may take to drain when a connection closes.
    private static readonly TimeSpan s_drainTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Wraps the connections of authenticated agents.</summary>
    /// <param name="next">The next middleware.</param>
    /// <param name="network">Returns the emulated network; null if emulation is off.</param>
    /// <param name="time">The clock.</param>
    internal static ConnectionDelegate Wrap(
        ConnectionDelegate next, Func<LabNetwork?> network, TimeProvider time) =>
        connection => network()?.PathsTo(CallerOf(connection)) is { } paths
            ? CarryAsync(connection, next, paths, time) : next(connection);

    private static string CallerOf(ConnectionContext connection) =>
        connection.Items.TryGetValue(typeof(ConnectionAuthState), out object? state)
        && state is ConnectionAuthState { Verdict.Who: { Kind: PrincipalKind.Agent } who } ? who.Name : "";

    private static async Task CarryAsync(
        ConnectionContext connection, ConnectionDelegate next, (EmulatedPath Here, EmulatedPath Back) paths,
        TimeProvider time)
    {
        IDuplexPipe near = connection.Transport;
        Pipe here = new();
        Pipe back = new();
        using CancellationTokenSource over = new(Timeout.InfiniteTimeSpan, time);
        using CancellationTokenRegistration _ =
            connection.ConnectionClosed.UnsafeRegister(_ => over.CancelAfter(s_drainTimeout), null);
        Task coming = paths.Here.ForwardAsync(near.Input, here.Writer, over.Token);
        Task going = paths.Back.ForwardAsync(back.Reader, near.Output, over.Token);
        connection.Transport = new DelayedPipe(here.Reader, back.Writer);
        connection.Features.Set<DatagramFilter>(paths.Here.ForwardAsync);
        try
        {
            await next(connection);
        }
        finally
        {
            await here.Reader.CompleteAsync();
            await back.Writer.CompleteAsync();
            near.Input.CancelPendingRead();
            over.CancelAfter(s_drainTimeout);
            await Task.WhenAll(coming, going);
            connection.Transport = near;
        }
    }

    private sealed record DelayedPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
