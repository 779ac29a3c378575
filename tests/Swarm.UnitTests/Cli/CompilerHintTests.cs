using Swarm.Cli.Campaign;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Hints for shell commands in C# strings. The codes and places are those that the compiler reports.</summary>
public sealed class CompilerHintTests
{
    [Fact]
    public void A_setting_before_the_command_gets_a_hint() => Assert.Contains(
        "its command first",
        Assert.Single(CompilerHints.For("/p/c.cs(1,9): error CS1061: 'StepBuilder' does not contain 'On'", _ => [])));

    [Theory]
    [InlineData("s.Bash($\"awk '{print ^$1}' {x}\");", "CS1056", "double them ({{print $1}})")]
    [InlineData("s.Bash($\"echo ${^HOME}\");", "CS0103", "double them")]
    [InlineData("s.Bash($\"\"\"\n  echo ${^HOME}\n  \"\"\");", "CS0103", "cannot be doubled")]
    [InlineData("s.Bash($\"\"\"\n  awk '^{{print}}'\n  \"\"\");", "CS9006", "cannot be doubled")]
    [InlineData("s.Bash(^$$\"echo\");", "CS9008", "only a raw string")]
    [InlineData("s.Bash(\"grep '^\\.' x\");", "CS1009", "backslash")]
    [InlineData("s.Bash($$\"\"\"\n  echo {{^smaple}}\n  \"\"\");", "CS0103", null)]
    [InlineData("if (x) { ^smaple.Run(); }", "CS0103", null)]
    [InlineData("s.Bash($\"echo {x}\").Reads(^smaple);", "CS0103", null)]
    public void A_mistake_within_a_string_gets_a_hint(string source, string code, string? hint)
    {
        string[] before = source[..source.IndexOf('^', StringComparison.Ordinal)].Split('\n');
        string error = $"/p/c.cs({before.Length},{before[^1].Length + 1}): error {code}: text\n";

        string[] hints =
            [.. CompilerHints.For(error + error, _ => source.Replace("^", "", StringComparison.Ordinal).Split('\n'))];

        Assert.Equal(hint is null ? 0 : 1, hints.Length);
        Assert.All(hints, one => Assert.StartsWith($"Hint for line {before.Length} of c.cs: ", one));
        Assert.All(hints, one => Assert.Contains(hint!, one));
    }
}
