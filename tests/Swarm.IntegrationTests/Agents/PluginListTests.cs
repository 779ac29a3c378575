using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>The agent's list of plugins and movers.</summary>
public sealed class PluginListTests
{
    [RequiresTool("nats-server")]
    public async Task Each_mover_lists_its_schemes_directions_and_overhead()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");

        PluginEntry[] movers = [.. (await swarm["alpha"].PluginsAsync()).Plugins.Where(one => one.IsMover)];

        Assert.Equal(
            [
                "http: fetches https://, fetches http://, overhead 0.1 s, for 1,000 files 100 s",
                "rsync: fetches and sends rsync://, overhead 0.1 s, for 1,000 files 0.2 s",
                "rsync-ssh: fetches and sends sftp://, overhead 1 s, for 1,000 files 1.1 s",
                "sftp: fetches and sends sftp://, overhead 1.5 s, for 1,000 files 6.5 s",
                "globus: fetches and sends globus://, overhead 10 s, for 1,000 files 11 s",
                 "s3: overhead 0.1 s, for 1,000 files 20.1 s", // No schemes until it is configured.
                "ftp: fetches ftp://, overhead 1 s, for 1,000 files 1000 s",
            ],
            // Those of the presets follow, if their programs are installed.
            movers.Take(7).Select(one => $"{one.Name}: {string.Join(", ", one.Offers)}"));
    }
}
