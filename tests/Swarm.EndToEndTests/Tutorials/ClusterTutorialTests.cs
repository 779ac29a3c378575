using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials on a Slurm cluster.</summary>
public sealed class ClusterTutorialTests
{
    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Slurm_site()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await Tutorial.FollowAsync("slurm", new KeyValuePair<string, string?>("SLURM_CONF", cluster.Configuration));
    }

    [RequiresTool("nats-server", "socat", "bwrap", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Workers()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 4);
        await Tutorial.FollowAsync("workers", new KeyValuePair<string, string?>("SLURM_CONF", cluster.Configuration));
    }
}
