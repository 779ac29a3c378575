using Swarm.IntegrationTests.Execution;
using Swarm.Plugins;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A real sshd with its own keys and data folder.</summary>
internal sealed class SshHost : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private ToolDaemon? _daemon;

    internal int Port { get; } = LoopbackPort.Reserve();

    internal string Data => _folder.Below("data");

    internal SshOptions Options => new()
    {
        KeyFile = _folder.Below("user_key"),
        KnownHostsFile = _folder.Below("known_hosts"),
        ConnectTimeout = TimeSpan.FromSeconds(10),
    };

    /// <summary>Starts the server.</summary>
    /// <param name="hasRsync">Whether logins have rsync on their PATH.</param>
    internal static async Task<SshHost> StartAsync(bool hasRsync = true)
    {
        SshHost host = new();
        Directory.CreateDirectory(host.Data);
        Directory.CreateDirectory("/run/sshd");
        host.MakeKey("host_key");
        host.MakeKey("user_key");
        File.Copy(host._folder.Below("user_key.pub"), host._folder.Below("authorized_keys"));
        host.Know("host_key");
        string[] lines =
        [
            $"Port {host.Port}",
            "ListenAddress 127.0.0.1",
            $"HostKey {host._folder.Below("host_key")}",
            $"AuthorizedKeysFile {host._folder.Below("authorized_keys")}",
            "KexAlgorithms curve25519-sha256", // the default takes a quarter of a second of CPU time
            "PidFile none",
            "PasswordAuthentication no",
            "UsePAM no",
            "StrictModes no",
            "Subsystem sftp internal-sftp",
            hasRsync ? "" : $"SetEnv PATH={host._folder.Below("nothing")}",
        ];
        host._folder.Write("sshd_config", string.Join('\n', lines));
        host._daemon = await ToolDaemon.StartAsync(
            "sshd", host.Port, "-D", "-f", host._folder.Below("sshd_config"), "-E", host._folder.Below("sshd.log"));
        return host;
    }

    internal string Ref(string path, int? port = null) =>
        $"sftp://{Environment.UserName}@127.0.0.1:{port ?? Port}{Data}/{path}";

    internal string Write(string path, byte[] content)
    {
        string place = Path.Combine(Data, path);
        Directory.CreateDirectory(Path.GetDirectoryName(place)!);
        File.WriteAllBytes(place, content);
        return place;
    }

    /// <summary>Stops accepting the user's key.</summary>
    internal void ForgetUser() => _folder.Write("authorized_keys", "");

    /// <summary>From now on the user's key may only run one command.</summary>
    internal void Restrict(string command) => _folder.Write(
        "authorized_keys", $"restrict,command=\"{command}\" {File.ReadAllText(_folder.Below("user_key.pub"))}");

    /// <summary>Puts a wrong host key into known_hosts.</summary>
    internal void ChangeKnownKey()
    {
        MakeKey("other_key");
        Know("other_key");
    }

    /// <summary>Adds the host key for another port, such as a proxy's.</summary>
    internal void KnowAt(int port) => File.AppendAllText(_folder.Below("known_hosts"), KnownLine("host_key", port));

    public async ValueTask DisposeAsync()
    {
        if (_daemon is not null)
        {
            await _daemon.DisposeAsync();
        }

        _folder.Dispose();
    }

    private void Know(string key) => _folder.Write("known_hosts", KnownLine(key, Port));

    private string KnownLine(string key, int port) =>
        $"[127.0.0.1]:{port} {string.Join(' ', File.ReadAllText(_folder.Below($"{key}.pub")).Split(' ')[..2])}\n";

    private void MakeKey(string name) =>
        ToolDaemon.Run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", _folder.Below(name));
}
