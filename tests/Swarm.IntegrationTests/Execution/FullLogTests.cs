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

        Assert.InRange(new FileInfo($"{disk.Path}/out").Length, 2 << 20, 5 << 20);
        Assert.StartsWith("\n[swarm: cut", File.ReadAllText($"{disk.Path}/out")[(1 << 20)..], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "xxxlater")]
    [InlineData(2 << 20, "\n[swarm: cut here, because the disk had no room for the whole log]\nlater")]
    public void A_log_goes_on_when_it_can_be_written_again(int refusedBytes, string expected)
    {
        using TempFolder folder = new();
        DirectoryInfo obstacle = Directory.CreateDirectory(folder.Below("out"));
        using LogFile log = new(obstacle.FullName, long.MaxValue);
        log.Append([.. Enumerable.Repeat((byte)'x', refusedBytes)]);
        obstacle.Delete();

        log.Append("later"u8);

        Assert.Equal((expected, refusedBytes > 3), (File.ReadAllText(obstacle.FullName), log.IsCut));
    }
}
