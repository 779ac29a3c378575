using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>One pool for all tests of a class, where HTCondor is installed.</summary>
public sealed class HTCondorFixture : IAsyncLifetime
{
    internal HTCondorPool? Pool { get; private set; }

    public async ValueTask InitializeAsync()
    {
        if (RequiresToolAttribute.GetSkipReason("condor_master", "condor_submit") is null)
        {
            Pool = await HTCondorPool.StartAsync();
        }
    }

    public async ValueTask DisposeAsync() => await (Pool?.DisposeAsync() ?? ValueTask.CompletedTask);
}
