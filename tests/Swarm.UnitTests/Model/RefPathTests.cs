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
    public void A_file_that_lies_there_is_meant_and_else_one_below_other_folders(string path, string meant)
    {
        string[] files = ["summary.txt", "run1/summary.txt", "run1/deep/loss.csv"];

        Assert.Equal(meant, string.Join(' ', RefPath.Meant(files, file => file, path)));
    }
}
