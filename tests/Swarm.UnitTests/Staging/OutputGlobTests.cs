using Swarm.Agent.Staging.Outputs;
using Xunit;

namespace Swarm.UnitTests.Staging;

public sealed class OutputGlobTests
{
    [Theory]
    [InlineData("*.txt", "a.b.txt", true)]
    [InlineData("*.txt", "d/a.txt", false)]
    [InlineData("*.txt", ".a.txt", false)]
    [InlineData("**/*.txt", "a.txt", true)]
    [InlineData("**/*.txt", ".git/a.txt", false)]
    [InlineData("a/**/**/b", "a/x/y/b/below", true)]
    [InlineData("?.txt", "😀.txt", true)]
    [InlineData("[a-c]", "b", true)]
    [InlineData("[^a-c]", "b", false)]
    [InlineData("[]-]", "-", true)]
    [InlineData("[z-a]", "b", false)]
    [InlineData("plate\\[A1]*", "plate[A1].txt", true)]
    [InlineData("open[", "open[", true)]
    [InlineData("*a*a*a*a*a*a*a*a*a*a*b", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", false)]
    public void Patterns_follow_shell_glob_rules(string glob, string path, bool matches) =>
        Assert.Equal(matches, new OutputGlob(glob).Covers(path));
}
