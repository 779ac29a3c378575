namespace Swarm.EndToEndTests.Support;

/// <summary>
/// One cluster for all tests that only run jobs on it. A test that inspects the queue or harms a node starts its own.
/// </summary>
internal static class SharedSlurm
{
    private static readonly Lock s_lock = new();
    private static Task<SlurmCluster>? s_cluster;

    internal static Task<SlurmCluster> GetAsync()
    {
        lock (s_lock)
        {
            return s_cluster ??= StartAsync();
        }
    }

    private static async Task<SlurmCluster> StartAsync()
    {
        SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 3);
        OverlappingRunner.DisposeAfterRun(cluster);
        return cluster;
    }
}
