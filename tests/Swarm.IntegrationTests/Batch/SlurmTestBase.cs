using Swarm.IntegrationTests.Staging;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>Base class for tests of an agent on a cluster's login node.</summary>
public abstract class SlurmTestBase(SlurmFixture slurm) : IAsyncLifetime
{
    private protected readonly TestNet _net = TestNet.Create();
    private protected TestSite _site = null!;

    private protected SlurmCluster Cluster => slurm.Cluster;

    public ValueTask InitializeAsync()
    {
        _net.Variables["SLURM_CONF"] = slurm.Cluster?.Configuration ?? "";
        _site = _net.Add("alpha");
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    /// <summary>
    /// An attempt ends when its job's marker files appear, and the cluster lists the job a little longer.
    /// </summary>
    private protected Task EarlierJobsAreGoneAsync() =>
        Cluster.HoldsAsync(async () => (await Cluster.JobsAsync()).Length == 0, "the jobs of earlier tests are gone");
}
