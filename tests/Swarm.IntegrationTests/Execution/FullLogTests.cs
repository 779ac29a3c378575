using Swarm.Agent.Execution.Spawning;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A program writes more output than the agent's disk holds.</summary>
public sealed class FullLogTests
{
    [RequiresTool("mkfs.ext4", AsRoot = true)]
    public async Task A_log_that_fills_the_disk_gives_the_space_back()
    {
        await using LoopDisk disk = await LoopDisk.CreateAsync(16);
        using (OutputPipe pipe = new(-1, $"{disk.Path}/out", long.MaxValue, 100))
        {
            for (int i = 0; i < 300; i++)
            {
                pipe.Append(new byte[64 << 10]);
            }
        }

        Assert.InRange(new FileInfo($"{disk.Path}/out").Length, 1 << 20, (1 << 20) + 100);
        Assert.EndsWith("for the whole log]\n", File.ReadAllText($"{disk.Path}/out"), StringComparison.Ordinal);
    }
}
