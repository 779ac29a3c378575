using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>Which files a path selects.</summary>
public sealed class RefPathTests
{
    [Theory]
    [InlineData("summary.txt", "summary.txt")]
    [InlineData("run1", "run1/summary.txt run1/deep/loss.csv")]
    [InlineData("loss.csv", "run1/deep/loss.csv")]
    [InlineData("deep/loss.csv", "run1/deep/loss.csv")]
    [InlineData("ss.csv", "")]
    [InlineData("", "summary.txt run1/summary.txt run1/deep/loss.csv")]
    public void An_exact_path_wins_over_a_suffix_match(string path, string meant)
    {
        string[] files = ["summary.txt", "run1/summary.txt", "run1/deep/loss.csv"];

        Assert.Equal(meant, string.Join(' ', RefPath.Meant(files, file => file, path)));
    }
}
