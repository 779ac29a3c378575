using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Execution;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Removing a tree in parallel.</summary>
public sealed class FolderRemovalTests
{
    [Fact]
    public void Many_folders_are_removed_without_following_their_links()
    {
        using TempFolder folder = new();
        string kept = folder.Write("outside/file", "kept");
        for (int i = 0; i < 8; i++)
        {
            File.CreateSymbolicLink(folder.Write($"tree/{i}/.file", "") + "-link", folder.Below("outside"));
        }

        FileCalls.SetMode(folder.Below("tree", "0"), FileStat.Runnable);

        Assert.True(FolderRemoval.Remove(folder.Below("tree")));
        Assert.False(Path.Exists(folder.Below("tree")));
        Assert.Equal("kept", File.ReadAllText(kept));
    }
}
