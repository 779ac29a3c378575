using System.Net;

namespace Swarm.EndToEndTests.Support;

/// <summary>A host that is reachable only by ssh: an sshd with its own keys and no agent.</summary>
internal sealed class SshServer : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly string _folder;
    private readonly IPEndPoint _endpoint;
    private readonly ChildProgram _daemon;

    private SshServer(string folder, IPEndPoint endpoint, ChildProgram daemon) =>
        (_folder, _endpoint, _daemon) = (folder, endpoint, daemon);

    /// <summary>The host's data folder.</summary>
    internal string Files => Path.Combine(_folder, "files");

    /// <summary>The settings with which an agent logs in.</summary>
    internal string[] Settings =>
        [$"movers.ssh.keyFile={_folder}/user", $"movers.ssh.knownHostsFile={_folder}/known_hosts"];

    /// <summary>The data folder as an sftp reference.</summary>
    internal string Ref => $"sftp://{Environment.UserName}@{_endpoint}{Files}";

    internal static async Task<SshServer> StartAsync(TestHome home, string address = "127.0.0.1")
    {
        string folder = home.File("ssh");
        Directory.CreateDirectory(Path.Combine(folder, "files"));
        if (Environment.IsPrivilegedProcess)
        {
            // Only root's sshd separates privileges.
            Directory.CreateDirectory("/run/sshd");
        }

        foreach (string key in new[] { "host", "user" })
        {
            await using ChildProgram keygen = ChildProgram.Start(
                ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", Path.Combine(folder, key)],
                AmbientEnvironment.Variables);
            (await keygen.WaitAsync(s_limit)).AssertSuccess();
        }

        int port = LoopbackPort.Reserve();
        string[] host = File.ReadAllText(Path.Combine(folder, "host.pub")).Split(' ');
        File.WriteAllText(Path.Combine(folder, "known_hosts"), $"[{address}]:{port} {host[0]} {host[1]}\n");
        File.WriteAllText(Path.Combine(folder, "config"), $"""
            Port {port}
            ListenAddress {address}
            HostKey {folder}/host
            KexAlgorithms curve25519-sha256
            AuthorizedKeysFile {folder}/user.pub
            PidFile none
            PasswordAuthentication no
            UsePAM no
            StrictModes no

            """);
        ChildProgram daemon = ChildProgram.Start(
            [RequiresToolAttribute.Find("sshd")!, "-D", "-f", Path.Combine(folder, "config"), "-E", $"{folder}/log"],
            AmbientEnvironment.Variables);
        await Until.HoldsAsync(
            () => File.Exists($"{folder}/log")
                && File.ReadAllText($"{folder}/log").Contains("listening on", StringComparison.Ordinal),
            s_limit,
            "sshd listens");
        return new SshServer(folder, new(IPAddress.Parse(address), port), daemon);
    }

    public ValueTask DisposeAsync() => _daemon.DisposeAsync();
}
