using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>What an agent says of its plugins and movers.</summary>
public sealed class PluginListTests
{
    [RequiresTool("nats-server")]
    public async Task Each_mover_says_for_which_places_it_is_in_which_direction_and_what_it_costs()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        PluginEntry[] movers = [.. (await swarm["alpha"].PluginsAsync()).Plugins.Where(one => one.IsMover)];

        Assert.Equal(
            [
                "http: fetches https://, fetches http://, costs 0.1 s, for 1,000 files 100 s",
                "rsync: fetches and sends rsync://, costs 0.1 s, for 1,000 files 0.2 s",
                "rsync-ssh: fetches and sends sftp://, costs 1 s, for 1,000 files 1.1 s",
                "sftp: fetches and sends sftp://, costs 1.5 s, for 1,000 files 6.5 s",
                "globus: fetches and sends globus://, costs 10 s, for 1,000 files 11 s",
                "s3: costs 0.1 s, for 1,000 files 20.1 s", // It reaches no place until it is configured.
            ],
            movers.Select(one => $"{one.Name}: {string.Join(", ", one.Offers)}"));
    }
}
