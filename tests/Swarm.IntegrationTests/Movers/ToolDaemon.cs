using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A real server program, run in the foreground on a free port and killed by PID.</summary>
internal sealed class ToolDaemon : IAsyncDisposable
{
    private static readonly TimeSpan s_startLimit = TimeSpan.FromSeconds(30);

    private readonly Process _process;

    private ToolDaemon(Process process) => _process = process;

    /// <summary>Starts the server and waits until it accepts connections.</summary>
    internal static async Task<ToolDaemon> StartAsync(string program, int port, params string[] arguments)
    {
        Process process = Process.Start(new ProcessStartInfo(RequiresToolAttribute.Find(program)!, arguments))!;
        using CancellationTokenSource limit = new(s_startLimit);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(20));
        while (!await AcceptsAsync(port, limit.Token))
        {
            Xunit.Assert.False(process.HasExited, $"{program} ended at once");
            await poll.WaitForNextTickAsync(limit.Token);
        }

        return new ToolDaemon(process);
    }

    /// <summary>Runs a program to completion.</summary>
    internal static void Run(string program, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments))!;
        process.WaitForExit();
        Xunit.Assert.Equal(0, process.ExitCode);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
    }

    private static async Task<bool> AcceptsAsync(int port, CancellationToken cancellationToken)
    {
        using Socket probe = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await probe.ConnectAsync(IPAddress.Loopback, port, cancellationToken);
            return true;
        }
        catch (SocketException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
