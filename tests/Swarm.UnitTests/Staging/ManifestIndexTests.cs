using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Staging.Inputs;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

/// <summary>Many readers of one manifest share the work on it.</summary>
public sealed class ManifestIndexTests
{
    private static readonly OutputFile[] s_files =
    [
        .. "a.txt a/x/1 a/x/2 ab/x b/y".Split(' ')
            .Select((path, i) => new OutputFile(path, 1, Digest.Of([(byte)i]), false)),
    ];

    [Theory]
    [InlineData("a", "a/x/1 a/x/2", null)]
    [InlineData("a/x/2", "a/x/2", null)]
    [InlineData("x", "", "a")]
    [InlineData("y", "", "b")]
    public void A_path_selects_whole_segments(string path, string within, string? top)
    {
        ManifestIndex index = new(s_files);

        Assert.Equal(within, string.Join(' ', index.Within(path).Select(file => file.Path)));
        Assert.Equal(top, index.TopOf(path));
    }

    [Fact]
    public void A_file_that_was_held_is_not_looked_up_again()
    {
        ManifestIndex index = new(s_files);

        Assert.False(index.WereAllHeld(digest => digest != s_files[^1].Digest));
        Assert.True(index.WereAllHeld(digest => digest == s_files[^1].Digest));
    }

    [Fact]
    public void A_manifest_is_decoded_once_until_the_cache_is_idle()
    {
        FakeTimeProvider time = new();
        using ManifestCache cache = new(time);
        cache.GetOrAdd(default, () => s_files);

        Assert.Equal(s_files, cache.GetOrAdd(default, () => []).Files);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Empty(cache.GetOrAdd(default, () => []).Files);
    }
}
