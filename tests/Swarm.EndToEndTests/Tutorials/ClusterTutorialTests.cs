using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials on a Slurm cluster.</summary>
public sealed class ClusterTutorialTests
{
    // The nodes are on this host, so nothing needs to listen on its other addresses.
    private static readonly KeyValuePair<string, string?> s_onLoopback = new("SWARM_LISTEN", "127.0.0.1");

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Slurm_site()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await Tutorial.FollowAsync("slurm", new("SLURM_CONF", cluster.Configuration), s_onLoopback);
    }

    [RequiresTool("nats-server", "socat", "bwrap", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Workers()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 4);
        await Tutorial.FollowAsync("workers", new("SLURM_CONF", cluster.Configuration), s_onLoopback);
    }
}
