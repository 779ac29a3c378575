using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;

namespace Swarm.BrowserTests;

/// <summary>A real Jupyter server with jupyter-server-proxy on loopback, under the path of a hub's user.</summary>
internal sealed class JupyterServer(ChildProgram program, int port, string token) : IAsyncDisposable
{
    private const string BasePath = "/user/ada@lab/";

    internal string Url => $"http://{DashboardFixture.PortalHost}:{port}{BasePath}";

    /// <summary>The URL that logs a browser in.</summary>
    internal Uri LoginUrl => new($"{Url}api/status?token={token}");

    /// <summary>Its log, which has every request.</summary>
    internal string Log => string.Join('\n', program.Error);

    internal static async Task<JupyterServer> StartAsync(TestHome home)
    {
        string folder = Directory.CreateDirectory(home.File("jupyter")).FullName;
        string token = RandomNumberGenerator.GetHexString(48);
        ChildProgram program = ChildProgram.Start(
            [
                RequiresToolAttribute.Find(RequiresToolAttribute.JupyterPython)!, "-m", "jupyter_server", "--debug",
                "--ip=127.0.0.1", $"--port={FreePort()}", "--no-browser", "--allow-root",
                $"--ServerApp.base_url={BasePath}", $"--ServerApp.local_hostnames={DashboardFixture.PortalHost}",
            ],
            [.. home.Variables, new("HOME", folder), new("JUPYTER_RUNTIME_DIR", folder), new("JUPYTER_TOKEN", token)],
            folder);
        await Until.HoldsAsync(
            () => program.HasExited || program.Error.Any(line => line.Contains("Use Control-C")),
            DashboardProcess.Limit,
            "Jupyter listens");
        Xunit.Assert.False(program.HasExited, string.Join('\n', program.Error));
        using JsonDocument server =
            JsonDocument.Parse(await File.ReadAllTextAsync($"{folder}/jpserver-{program.ProcessId}.json"));
        return new JupyterServer(program, server.RootElement.GetProperty("port").GetInt32(), token);
    }

    public ValueTask DisposeAsync() => program.DisposeAsync();

    // Jupyter tries other ports if this one is taken meanwhile.
    private static int FreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
