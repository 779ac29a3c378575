using Swarm.IntegrationTests.Execution;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A vsftpd on loopback. It has no root folder of its own, so a URL has a file's whole path.</summary>
internal sealed class FtpHost(ToolDaemon daemon, int port) : IAsyncDisposable
{
    internal static async Task<FtpHost> StartAsync(TempFolder folder, string more = "")
    {
        int port = LoopbackPort.Reserve();
        string config = folder.Write($"vsftpd-{port}.conf", $"""
            listen=YES
            listen_address=127.0.0.1
            listen_port={port}
            run_as_launching_user=YES
            anonymous_enable=YES
            ftp_username=nobody
            dirlist_enable=NO
            seccomp_sandbox=NO
            {more}

            """);
        return new FtpHost(await ToolDaemon.StartAsync("vsftpd", port, config), port);
    }

    internal string UrlOf(string path) =>
        $"ftp://127.0.0.1:{port}{string.Join('/', path.Split('/').Select(Uri.EscapeDataString))}";

    public ValueTask DisposeAsync() => daemon.DisposeAsync();
}
