using Swarm.Plugins.Engines;
using Xunit;

namespace Swarm.UnitTests.Plugins;

/// <summary>The summary of a failed rule, for the forms in which releases of Snakemake report it.</summary>
public sealed class SnakemakeCommandTests
{
    private const string Program = "rule fails:\n    jobid: 0\n\nfirst\nno such sample\n";
    private const string Error = "[Sat Jan  9 14:29:03 2027]\nError in rule fails:\n    jobid: 0\n    output: x\n\n";

    [Theory]
    [InlineData("")]
    [InlineData(
        "RuleException:\nCalledProcessError in file \"Snakefile\", line 4:\n"
        + "Command 'set -euo pipefail; a\n\nb' returned non-zero exit status 3.\n")]
    public void It_has_the_last_lines_of_the_program(string exception) => Assert.Equal(
        "first\nno such sample\nError in rule fails:\n    output: x",
        SnakemakeCommand.CauseIn(Program + exception + Error));

    [Fact]
    public void An_exception_of_the_rules_own_code_is_the_cause() => Assert.StartsWith(
        "ValueError in file \"Snakefile\", line 4:\nbad value\n",
        SnakemakeCommand.CauseIn(
            $"{Program}RuleException:\nValueError in file \"Snakefile\", line 4:\nbad value\n{Error}"),
        StringComparison.Ordinal);
}
