using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>A cluster of one node with Slurm 24.11, which only root can unpack.</summary>
public sealed class NewerSlurmFixture : IAsyncLifetime
{
    internal const string Controller = $"slurm-{SlurmCluster.NewerVersion}/bin/slurmctld";

    internal SlurmCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (Environment.IsPrivilegedProcess && RequiresToolAttribute.GetSkipReason(Controller, "munged") is null)
        {
            Cluster = await SlurmCluster.StartAsync(nodes: 1, version: SlurmCluster.NewerVersion);
        }
    }

    public async ValueTask DisposeAsync() => await (Cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
}
