using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The addresses of hosts that <c>swarm init</c> and <c>swarm join</c> have set up.</summary>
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

    private static async Task<string> RunAsync(SeparateHosts hosts, string host, string script, string input = "") =>
        (await hosts.RunAsync(host, script, input)).AssertSuccess().Output;
}
