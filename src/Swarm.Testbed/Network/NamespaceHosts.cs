namespace Swarm.Testbed;

/// <summary>Hosts in network namespaces, connected by one switch. Disposal deletes them. Requires root.</summary>
internal sealed class NamespaceHosts : IAsyncDisposable
{
    /// <summary>The most hosts: each has one byte of an address.</summary>
    internal const int MaxHosts = 250;

    private static int s_networks;

    // A unique part of the namespace and device names, which may have at most 15 characters.
    private readonly string _mark = $"{Environment.ProcessId:x}w{Interlocked.Increment(ref s_networks):x}";
    private readonly List<string> _hosts = [];
    private readonly List<Tap> _taps = [];

    private NetSwitch? _switch;

    private NamespaceHosts()
    {
    }

    /// <summary>The host names, in the order of the switch's ports.</summary>
    internal IReadOnlyList<string> Names => _hosts;

    internal NetSwitch Switch => _switch!;

    /// <summary>Why this machine cannot create namespaces, or null if it can.</summary>
    internal static string? GetRefusalReason() => !Environment.IsPrivilegedProcess ? "network namespaces need root"
        : !File.Exists("/dev/net/tun") ? "there are no TAP devices here"
        : SystemTool.Find("ip") is null ? "ip (iproute2) is not installed"
        : null;

    /// <summary>Creates the hosts, with clean links between them.</summary>
    internal static async Task<NamespaceHosts> CreateAsync(IEnumerable<string> names, int seed)
    {
        NamespaceHosts hosts = new();
        try
        {
            foreach (string name in names)
            {
                await hosts.AddAsync(name);
            }

            hosts._switch = new NetSwitch(hosts._taps, seed);
            return hosts;
        }
        catch
        {
            await hosts.DisposeAsync();
            throw;
        }
    }

    internal string Address(string host) => $"10.98.0.{_hosts.IndexOf(host) + 1}";

    /// <summary>A wrapper command that execs a program on a host.</summary>
    internal string[] Prefix(string host) => [SystemTool.Find("ip")!, "netns", "exec", Namespace(host)];

    /// <summary>Runs shell commands on a host, such as those that set up its firewall.</summary>
    internal Task RunAsync(string host, string script) =>
        SystemTool.RunAsync("ip", [.. Prefix(host)[1..], "sh", "-ec", $"PATH=$PATH:/usr/sbin:/sbin\n{script}"]);

    /// <summary>The name of a host's namespace.</summary>
    internal string Namespace(string host) => $"swf{_mark}-{host}";

    /// <summary>Sets the quality of one direction.</summary>
    internal void Set(string from, string to, LinkQuality quality) =>
        Switch.Set(_hosts.IndexOf(from), _hosts.IndexOf(to), quality);

    public async ValueTask DisposeAsync()
    {
        _switch?.Dispose();
        _taps.ForEach(tap => tap.Dispose());
        foreach (string host in _hosts)
        {
            await SystemTool.RunAsync("ip", "netns", "del", Namespace(host));
        }
    }

    private async Task AddAsync(string host)
    {
        string space = Namespace(host);
        await SystemTool.RunAsync("ip", "netns", "add", space);
        _hosts.Add(host);
        string device = $"t{_mark}x{_hosts.Count:x}";
        _taps.Add(Tap.Create(device));
        await SystemTool.RunAsync("ip", "link", "set", device, "netns", space);
        await SystemTool.RunAsync(
            "ip", "-n", space, "link", "set", device, "name", "eth0", "address", $"02:00:00:00:00:{_hosts.Count:x2}");
        await SystemTool.RunAsync("ip", "-n", space, "addr", "add", $"{Address(host)}/24", "dev", "eth0");
        await SystemTool.RunAsync("ip", "-n", space, "link", "set", "eth0", "up");
        await SystemTool.RunAsync("ip", "-n", space, "link", "set", "lo", "up");
    }
}
