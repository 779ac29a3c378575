namespace Swarm.EndToEndTests.Support;

/// <summary>
/// Network namespaces in the shape of a FABRIC slice. The user has only IPv4, and the machines only IPv6. Their
/// management addresses admit only ssh from the bastion, and a router joins the sites' data-plane subnets.
/// </summary>
internal sealed class FabricSlice(TestHome home, NamespaceHosts hosts) : IAsyncDisposable
{
    private const string BastionAddress = "2001:db8:a::ff";

    private readonly List<ChildProgram> _servers = [];

    internal static string[] Sites { get; } = ["star", "tacc", "ucsd"];

    internal static string[] Names { get; } = ["user", "bastion", "router", .. Sites];

    /// <summary>Builds the network, starts the servers, and writes <c>ssh_config</c> and <c>slice_key</c>.</summary>
    internal async Task StartAsync()
    {
        foreach (string key in new[] { "host_key", "bastion_key", "slice_key" })
        {
            await SystemTool.RunAsync("ssh-keygen", "-q", "-t", "ecdsa", "-N", "", "-f", home.File(key));
        }

        home.File("ssh_config", $"""
            UserKnownHostsFile {home.File("known", $"* {File.ReadAllText(home.File("host_key.pub"))}")}
            IdentitiesOnly yes
            Host bastion
              HostName {hosts.Address("bastion")}
              IdentityFile {home.File("bastion_key")}
            Host * !bastion
              ProxyJump bastion
            """);
        await hosts.RunAsync("router", "echo 1 > /proc/sys/net/ipv6/conf/all/forwarding");
        await hosts.RunAsync("bastion", $"ip addr add {BastionAddress}/64 dev eth0 nodad");
        await StartSshdAsync("bastion", hosts.Address("bastion"), "bastion_key", "MaxSessions 0");
        foreach ((int index, string site) in Sites.Index())
        {
            await StartMachineAsync(site, index + 1);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProgram server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private async Task StartMachineAsync(string site, int number)
    {
        await hosts.RunAsync("router", $"""
            ip link add {site} up type veth peer name eth1 netns {hosts.Namespace(site)}
            ip addr add 2001:db8:d:{number}::1/64 dev {site} nodad
            """);
        await hosts.RunAsync(site, $"""
            ip -4 addr flush dev eth0
            ip addr add 2001:db8:a::{number}/64 dev eth0 nodad
            ip6tables -A INPUT -i eth0 -p ipv6-icmp -j ACCEPT
            ip6tables -A INPUT -i eth0 -p tcp -s {BastionAddress} --dport 22 -j ACCEPT
            ip6tables -A INPUT -i eth0 -j DROP
            ip link set eth1 up
            ip addr add 2001:db8:d:{number}::2/64 dev eth1 nodad
            ip route add 2001:db8:d::/48 via 2001:db8:d:{number}::1
            """);
        string temporary = Directory.CreateDirectory(home.File(site)).FullName;
        await StartSshdAsync(
            site,
            $"2001:db8:a::{number}",
            "slice_key",
            $"SetEnv TMPDIR={temporary} HOME={temporary} PATH={home.File("bin")}:/usr/bin:/bin "
            + $"DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}");
    }

    private async Task StartSshdAsync(string host, string address, string key, string more)
    {
        Directory.CreateDirectory("/run/sshd");
        string config = home.File($"sshd-{host}", $"""
            ListenAddress {address}
            HostKey {home.File("host_key")}
            KexAlgorithms curve25519-sha256
            Ciphers aes128-gcm@openssh.com
            AuthorizedKeysFile {home.File(key)}.pub
            PidFile none
            PasswordAuthentication no
            PermitUserRC no
            UsePAM no
            StrictModes no
            {more}
            """);
        ChildProgram sshd =
            ChildProgram.Start([.. hosts.Prefix(host), SystemTool.Find("sshd")!, "-D", "-e", "-f", config], []);
        _servers.Add(sshd);
        await Until.HoldsAsync(
            () => sshd.Error.Any(line => line.Contains("listening")), TestHome.CommandTimeout, "sshd listens");
    }
}
