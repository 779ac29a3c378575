using Swarm.Sdk.Views;

namespace Swarm.Tests;

/// <summary>The agents of a test's swarm, each in a network namespace behind its own firewall.</summary>
internal sealed class RoutedHosts(TestSwarm swarm, NamespaceHosts hosts)
{
    /// <summary>The default port of an agent.</summary>
    internal const int Port = 7411;

    /// <summary>Drops all datagrams to a host, and all new connections except those to one port.</summary>
    internal Task AddFirewallAsync(string host, int? openPort = null) => hosts.RunAsync(host, $"""
        iptables -A INPUT -i eth0 -p tcp --syn {(openPort is null ? "" : $"! --dport {openPort}")} -j DROP
        iptables -A INPUT -i eth0 -p udp -j DROP
        """);

    /// <summary>Enrols an agent with a token and starts it. The first one founds the swarm.</summary>
    /// <param name="name">The host and its agent.</param>
    /// <param name="listens">Whether <c>listen</c> is set; otherwise the agent has no network setting.</param>
    /// <param name="flags">Further flags.</param>
    internal async Task StartAsync(string name, bool listens, params string[] flags)
    {
        bool isFirst = swarm.Agents.Count == 0;
        if (isFirst)
        {
            (await swarm.Home.RunAsync("ca", "init")).AssertSuccess();
        }

        CommandResult token = await RunAsync(
            hosts.Names[0], ["ca", "token", "-o", "quiet", "--for", name, .. isFirst ? (string[])["--issuer"] : []]);

        // Without the founder's data folder, a joiner has to enrol over the network.
        AgentLaunchOptions launch = new(hosts.Prefix(name), isFirst ? [] : [swarm.Home.DataOf(name)], []);
        await using ChildProgram join = ChildProgram.Start(
            [.. launch.Prefix, .. SwarmBinary.Command, "ca", "join", "-"],
            [.. swarm.Home.Variables, .. launch.Variables],
            swarm.Home.Folder,
            token.AssertSuccess().Output);
        (await join.WaitAsync(TestHome.CommandTimeout)).AssertSuccess();

        // This restores the default, in place of a test agent's random port.
        string[] listen = listens ? ["--set", $"listen={hosts.Address(name)}"] : [];
        await swarm.AddWithFlagsAsync(
            new TestAgent(swarm.Home, name, null, launch), ["--set", $"port={Port}", .. listen, .. flags]);
    }

    /// <summary>Runs <c>swarm</c> on a host, as the founder's user.</summary>
    internal async Task<CommandResult> RunAsync(string host, params string[] arguments)
    {
        await using ChildProgram program =
            swarm.Home.Start(new AgentLaunchOptions(hosts.Prefix(host), [], []), arguments);
        return await program.WaitAsync(TestHome.CommandTimeout);
    }

    /// <summary>The epoch of the founder's view, which rises when a member is removed.</summary>
    internal async Task<long> GetEpochAsync() =>
        (await swarm.Queries.QueryAsync(swarm.Founder.Name, (client, token) => client.StatusAsync(token))).Epoch;

    /// <summary>Waits until every agent has a path to each other one and to the log, and all are as wanted.</summary>
    internal async Task WaitForPathsAsync(Func<NetworkReport.Path, bool> isWanted, TimeSpan limit, string what)
    {
        NetworkReport.Path[] wrong = [];
        try
        {
            await Until.HoldsAsync(AreWantedAsync, limit, what);
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException(
                $"{late.Message}: {string.Join("; ", wrong.Select(one => $"{one.From} {one.To} {one.Description}"))}");
        }

        async Task<bool> AreWantedAsync()
        {
            foreach (TestAgent agent in swarm.Agents)
            {
                NetworkReport own = await swarm.Queries.QueryAsync(
                    agent.Name, (client, token) => client.Health.PathsOfAgentAsync(token));
                wrong = [.. own.Paths.Where(path => path.IsMissing || !isWanted(path))];
                if (wrong.Length > 0 || own.Paths.Count < swarm.Agents.Count)
                {
                    return false;
                }
            }

            return true;
        }
    }
}
