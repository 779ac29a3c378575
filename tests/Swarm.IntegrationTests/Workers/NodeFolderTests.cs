using Swarm.Agent.Workers.Node;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

public sealed class NodeFolderTests
{
    [Fact]
    public async Task A_worker_removes_only_the_folders_of_ended_workers_of_its_host()
    {
        using TempFolder folder = new();
        string scratch = folder.Below("a-b");
        using NodeFolder running = new(scratch, $"{Guid.NewGuid():N}");
        string ended = running.Folders.Root.Replace($"-{Environment.ProcessId}-", "-99999999-");
        string foreign = $"{scratch}/swarm-worker-000000000000-99999999-0";
        Directory.CreateDirectory($"{ended}/files");
        Directory.CreateDirectory(foreign);

        using NodeFolder next = new(scratch, $"{Guid.NewGuid():N}");

        await Until.HoldsAsync(() => !Directory.Exists(ended), TimeSpan.FromMinutes(1), "the removal");
        Assert.All([running.Folders.Root, next.Folders.Root, foreign], path => Assert.True(Directory.Exists(path)));
    }
}
