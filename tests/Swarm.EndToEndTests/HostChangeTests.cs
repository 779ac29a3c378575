using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Hosts that <c>swarm init</c> and <c>swarm join</c> have set up change.</summary>
[Trait("Tier", "Full")]
[Trait("User", "Root")]
public sealed class HostChangeTests
{
    [RequiresTool(RequiresToolAttribute.ReplicatingNats, "ip", AsRoot = true)]
    public async Task The_founder_takes_the_lasting_address_of_its_default_route()
    {
        await using SeparateHosts hosts = await SeparateHosts.CreateAsync("lab");
        await hosts.ConfigureAsync("lab", """
            ip route add 10.97.0.0/16 via 10.98.0.254
            echo 0 > /proc/sys/net/ipv6/conf/eth0/accept_dad
            echo 2 > /proc/sys/net/ipv6/conf/eth0/use_tempaddr
            ip address add fd00:98::1/64 dev eth0 mngtmpaddr nodad
            ip route add default via fd00:98::fe
            until ip route get fd00:99::1 | grep -qv 'src fd00:98::1 '; do sleep 0.1; done
            """);

        Assert.Contains("[fd00:98::1]:7411", await RunAsync(hosts, "lab", "swarm init --accept-data-loss"));
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats, "ip", AsRoot = true)]
    public async Task A_new_address_is_followed_unless_it_was_set_by_hand_and_then_a_restart_cures_it()
    {
        await using SeparateHosts hosts = await SeparateHosts.CreateAsync("lab", "edge");
        await RunAsync(hosts, "lab", "swarm init --accept-data-loss");
        string invitation = await RunAsync(hosts, "lab", "swarm invite edge");
        await RunAsync(hosts, "edge", "swarm join --set advertise=10.98.0.2:7411", invitation);

        await hosts.ConfigureAsync("lab", "ip address flush dev eth0; ip address add 10.98.0.41/24 dev eth0");
        await WaitForAsync(hosts, "edge", "swarm agent list", "10.98.0.41:7411");
        await hosts.ConfigureAsync("edge", "ip address flush dev eth0; ip address add 10.98.0.42/24 dev eth0");

        await WaitForAsync(hosts, "lab", "swarm status", "write 10.98.0.42 into its 'advertise'");
        await RunAsync(hosts, "edge", """
            sed -i s/10.98.0.2:/10.98.0.42:/ .local/state/swarm/edge/settings.yaml
            swarm agent restart
            """);
        await WaitForAsync(hosts, "lab", "swarm status && swarm agent list", "10.98.0.42:7411");
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats, "ip", "slurmctld", "slurmd", "munged", AsRoot = true)]
    public async Task Jobs_start_once_while_other_hosts_are_rebooted_readdressed_and_reinstalled()
    {
        await using SeparateHosts hosts = await SeparateHosts.CreateAsync("edge", "login", "store", "node", "cluster");
        await using SlurmCluster slurm = await hosts.StartSlurmAsync("cluster");
        string profile = $"export SLURM_CONF={slurm.Configuration}\n";
        (string starts, string gate) = (hosts.HomeOf("starts"), hosts.HomeOf("gate"));
        File.WriteAllText(starts, "");
        File.SetUnixFileMode(starts, File.GetUnixFileMode(starts) | UnixFileMode.OtherWrite);
        async Task JoinAsync(string host, string flags = "") => await RunAsync(
            hosts, host, $"{profile}swarm join --accept-data-loss {flags}",
            await RunAsync(hosts, "edge", $"swarm invite {host} --trusted"));
        async Task RenewTokenAsync() => await RunAsync(
            hosts, "node", "umask 77; cat > token",
            await RunAsync(hosts, "login", "swarm worker token --to token > /dev/null; cat token"));
        Task ReaddressAsync(string host, string address) =>
            hosts.ConfigureAsync(host, $"ip address flush dev eth0; ip address add {address}/24 dev eth0");
        Task WaitForHealthAsync() => WaitForAsync(hosts, "edge", "swarm status && echo all is well", "all is well");

        await RunAsync(hosts, "edge", "swarm init --accept-data-loss");
        await JoinAsync("store");
        await JoinAsync("login", "--set workers.only=true");
        await RenewTokenAsync();
        await RunAsync(hosts, "node", "setsid swarm worker start --token-file token --cores 1 <&- &> log &");
        await WaitForAsync(hosts, "node", "cat log", "lends");
        await RunAsync(hosts, "edge", "cat > long.cs; swarm campaign run long.cs --detach --id long", $$"""
            var c = new Swarm.Sdk.Campaign("long");
            string Job(string name) => $"echo {name} >> {{starts}}; until [ -e {{gate}} ]; do sleep 1; done";
            c.Step("local").Bash(Job("local")).On("edge");
            c.Step("worker").Bash(Job("worker")).On("login");
            c.Step("slurm").Bash(Job("slurm")).On("login").By("slurm");
            await c.DispatchAsync();
            """);
        await Until.HoldsAsync(() => File.ReadAllLines(starts).Length == 3, Replicas.Timeout, "all jobs run");

        await hosts.ShutDownAsync("login");
        await RunAsync(hosts, "login", $"{profile}swarm agent start --detach");
        await WaitForHealthAsync();

        await ReaddressAsync("login", "10.98.0.42");
        await WaitForAsync(hosts, "edge", "swarm agent list", "10.98.0.42:7411");
        await WaitForAsync(hosts, "edge", "swarm status", "put a new 'swarm worker token' into the worker's token");
        await RenewTokenAsync();
        await WaitForHealthAsync();

        await hosts.DestroyAsync("store");
        await ReaddressAsync("store", "10.98.0.43");
        await WaitForAsync(hosts, "edge", "swarm status", "'swarm invite store --trusted'");
        await JoinAsync("store");
        await WaitForHealthAsync();

        File.WriteAllText(gate, "");
        await RunAsync(hosts, "edge", "swarm campaign watch long");
        Assert.Equal(["local", "slurm", "worker"], File.ReadAllLines(starts).Order());
    }

    private static Task WaitForAsync(SeparateHosts hosts, string host, string script, string text) => Until.HoldsAsync(
        async () => (await hosts.RunAsync(host, script)).Output.Contains(text, StringComparison.Ordinal),
        Replicas.Timeout,
        $"'{script}' on {host} prints {text}");

    private static async Task<string> RunAsync(SeparateHosts hosts, string host, string script, string input = "") =>
        (await hosts.RunAsync(host, script, input)).AssertSuccess().Output;
}
