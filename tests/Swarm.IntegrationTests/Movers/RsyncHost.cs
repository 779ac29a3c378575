using Swarm.IntegrationTests.Execution;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A real rsync daemon with one password-protected module.</summary>
internal sealed class RsyncHost : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private ToolDaemon? _daemon;

    internal int Port { get; } = LoopbackPort.Reserve();

    internal string Data => _folder.Below("data");

    internal string PasswordFile => _folder.Below("password");

    internal static async Task<RsyncHost> StartAsync(params string[] settings)
    {
        RsyncHost host = new();
        Directory.CreateDirectory(host.Data);
        string[] lines =
        [
            $"port = {host.Port}", "address = 127.0.0.1", "use chroot = no", $"log file = {host._folder.Below("log")}",
            "[data]", $"path = {host.Data}", "read only = no", "auth users = swarm",
            $"secrets file = {host._folder.Below("secrets")}",
            .. settings,
            .. Environment.IsPrivilegedProcess ? new[] { "uid = root", "gid = root" } : [],
        ];
        host._folder.Write("rsyncd.conf", string.Join('\n', lines));
        host.WriteSecret("secrets", "swarm:secret\n");
        host.SetPassword("secret");
        host._daemon = await ToolDaemon.StartAsync(
            "rsync", host.Port, "--daemon", "--no-detach", $"--config={host._folder.Below("rsyncd.conf")}");
        return host;
    }

    internal void SetPassword(string password) => WriteSecret("password", password);

    internal string Ref(string path, int? port = null) => $"rsync://swarm@127.0.0.1:{port ?? Port}/data/{path}";

    internal string Write(string path, byte[] content)
    {
        string place = Path.Combine(Data, path);
        Directory.CreateDirectory(Path.GetDirectoryName(place)!);
        File.WriteAllBytes(place, content);
        return place;
    }

    public async ValueTask DisposeAsync()
    {
        if (_daemon is not null)
        {
            await _daemon.DisposeAsync();
        }

        _folder.Dispose();
    }

    private void WriteSecret(string name, string text)
    {
        File.SetUnixFileMode(_folder.Write(name, text), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
