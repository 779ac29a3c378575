using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

/// <summary>A record vouches for exactly one version of one file.</summary>
public sealed class VerifiedFilesTests
{
    private static readonly FileStat s_file = new(0x8124, Links: 1, Inode: 7, SizeBytes: 5, 1000, 1000);
    private static readonly Digest s_content = Digest.Of("hello"u8);

    [Fact]
    public void A_new_link_keeps_a_file_intact_and_any_other_change_does_not()
    {
        VerifiedFiles verified = new();
        verified.Add(s_file, s_content);

        Assert.True(verified.IsIntact(s_file with { Links = 2, ChangedNanos = 2000 }, s_content));
        Assert.False(verified.IsIntact(s_file with { WrittenNanos = 1001 }, s_content));
        Assert.False(verified.IsIntact(s_file with { SizeBytes = 4 }, s_content));
        Assert.False(verified.IsIntact(s_file with { Inode = 8 }, s_content));
        Assert.False(verified.IsIntact(s_file, Digest.Of("jello"u8)));
    }

    [Fact]
    public void The_oldest_records_are_dropped()
    {
        VerifiedFiles verified = new(generationSize: 2);
        FileStat[] files = [.. Enumerable.Range(0, 5).Select(i => s_file with { Inode = (ulong)i })];
        Array.ForEach(files, file => verified.Add(file, s_content));

        Assert.Equal([false, false, true, true, true], files.Select(file => verified.IsIntact(file, s_content)));
    }
}
