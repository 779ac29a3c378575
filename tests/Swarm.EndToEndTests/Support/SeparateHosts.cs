namespace Swarm.EndToEndTests.Support;

/// <summary>Hosts that each have their own name, account, home and network namespace. It needs root.</summary>
internal sealed class SeparateHosts(NamespaceHosts network) : IAsyncDisposable
{
    private const int FirstUser = 61_100;

    // The accounts and the programs are mounted for one command, because the checkout may be closed to other users.
    private const string Login = """
        hostname "$HOST"
        chmod 755 .
        install -d -m 755 bin nats
        install -d -m 700 -o "$ID" -g "$ID" "$HOST"
        mount --bind "$BUILD" bin
        mount --bind "$NATS" nats
        mount --bind passwd /etc/passwd
        exec setpriv --reuid "$ID" --regid "$ID" --clear-groups env -i -C "$HOST" HOME="$PWD/$HOST" \
          PATH="$PWD/bin:$PWD/nats:/usr/bin:/bin" DOTNET_ROOT="$DOTNET_ROOT" DOTNET_TC_CallCounting=0 bash -ec "$0"
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    private readonly TestHome _homes = new();

    internal static async Task<SeparateHosts> CreateAsync(params string[] names)
    {
        SeparateHosts hosts = new(await NamespaceHosts.CreateAsync(names, seed: 1));
        hosts._homes.File("passwd", "root:x:0:0::/root:/bin/sh\n" + string.Concat(
            names.Select((name, i) => $"user{i}:x:{FirstUser + i}:{FirstUser + i}::{hosts.HomeOf(name)}:/bin/sh\n")));
        return hosts;
    }

    internal string HomeOf(string host) => _homes.File(host);

    /// <summary>Runs shell commands in a host's home.</summary>
    internal async Task<CommandResult> RunAsync(string host, string script, string input = "")
    {
        await using ChildProgram shell = ChildProgram.Start(
            [.. network.Prefix(host), "unshare", "--mount", "--uts", "sh", "-ec", Login, script],
            [
                new("HOST", host),
                new("ID", $"{FirstUser + network.Names.ToList().IndexOf(host)}"),
                new("BUILD", SwarmBinary.Folder),
                new("NATS", Path.GetDirectoryName(Replicas.Server)),
            ],
            _homes.Folder,
            input);
        return await shell.WaitAsync(s_timeout);
    }

    /// <summary>Runs shell commands as root in a host's network namespace.</summary>
    internal Task ConfigureAsync(string host, string script) => network.RunAsync(host, script);

    /// <summary>Starts a Slurm cluster on a host, which knows the accounts of all.</summary>
    internal Task<SlurmCluster> StartSlurmAsync(string host)
    {
        string[] accounts = ["sh", "-ec", "mount --bind \"$0\" /etc/passwd; exec \"$@\"", _homes.File("passwd")];

        // 'ip netns exec' would hide the cgroups, without which slurmd does not start.
        string[] prefix = ["nsenter", $"--net=/run/netns/{network.Namespace(host)}", "unshare", "--mount", .. accounts];
        return SlurmCluster.StartAsync(nodes: 1, place: new(prefix, network.Address(host)));
    }

    /// <summary>Sends SIGTERM to all processes of a host, and waits until they have ended.</summary>
    internal async Task ShutDownAsync(string host)
    {
        Array.ForEach(await ProcessesOfAsync(host), Signals.Terminate);
        await Until.HoldsAsync(async () => await ProcessesOfAsync(host) is [], s_timeout, $"{host} is down");
    }

    /// <summary>Unplugs a host, ends its processes and deletes its disk.</summary>
    internal async Task DestroyAsync(string host)
    {
        await network.RunAsync(host, "ip address flush dev eth0");
        await Processes.EndAsync(HomeOf(host));
        Directory.Delete(HomeOf(host), recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        await _homes.DisposeAsync();
        await network.DisposeAsync();
    }

    private async Task<int[]> ProcessesOfAsync(string host)
    {
        await using ChildProgram ip =
            ChildProgram.Start([SystemTool.Find("ip")!, "netns", "pids", network.Namespace(host)], []);
        string listed = (await ip.WaitAsync(s_timeout)).Output;
        return [.. listed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
    }
}
