namespace Swarm.IntegrationTests.Batch;

/// <summary>A cluster with accounting, limits and preemption. Requires root.</summary>
public sealed class ManagedSlurmFixture : SlurmFixture
{
    private protected override bool IsManaged => true;
}
