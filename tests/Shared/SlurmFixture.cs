using Xunit;

namespace Swarm.Tests;

/// <summary>One cluster of two nodes for all tests of a class, where Slurm is installed.</summary>
public class SlurmFixture : IAsyncLifetime
{
    internal SlurmCluster Cluster { get; private set; } = null!;

    private protected virtual bool IsManaged => false;

    public async ValueTask InitializeAsync()
    {
        string[] tools = [.. SlurmCluster.Tools, .. IsManaged ? SlurmAccounting.Tools : []];
        if (RequiresToolAttribute.GetSkipReason(tools) is null && (!IsManaged || Environment.IsPrivilegedProcess))
        {
            Cluster = await SlurmCluster.StartAsync(nodes: 2, isManaged: IsManaged);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Cluster is not null)
        {
            await Cluster.DisposeAsync();
        }
    }
}
