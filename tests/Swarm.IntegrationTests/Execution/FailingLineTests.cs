using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A Bash script names the line in which it fails, and otherwise behaves as Bash runs it.</summary>
[Trait("Tier", "Full")]
public sealed class FailingLineTests
{
    [Theory]
    [InlineData(
        "seq 100000 > all\nsort -rn all | head -n 3 > top\nwc -l top",
        "exit code 141 in line 2 (sort | head): a program wrote to a pipe whose reader had exited (SIGPIPE)")]
    [InlineData("false\ntrue", "exit code 1 in line 1 (false)")]
    [InlineData("true\n\n# it's a comment\n/bin/false\n", "exit code 1 in line 4 (false)")]
    [InlineData("true\necho a |\n  grep -q \\\n b", "exit code 1 in line 2 (echo | grep)")]
    [InlineData("cat > f <<'END'\nit's\nEND\ngrep -q x f\ntrue", "exit code 1 in line 4 (grep)")]
    [InlineData("for i in 1 2; do\n  test $i = 1\ndone", "exit code 1 in line 2 (test)")]
    [InlineData("true\nawk 'BEGIN {\n exit 3\n}'", "exit code 3 in line 2 (awk)")]
    [InlineData("true\nsh -c 'echo why >&2; exit 4'\ntrue", "exit code 4 in line 2 (sh); stderr ends:\nwhy")]
    [InlineData("set +e\nfalse\nset -e\nfalse\ntrue", "exit code 1 in line 4 (false)")]
    [InlineData("true\nexit 5\ntrue", "exit code 5")]
    [InlineData("f() { false; }\nf\ntrue", "exit code 1")]
    [InlineData("{ false; } 2> log\ntrue", "exit code 1")]
    [InlineData("true; false", "exit code 1")]
    [InlineData("set +e\nsh -c 'exit 6'\nexit $?", "exit code 6")]
    [InlineData("trap 'echo own >&2' ERR\nfalse\ntrue", "exit code 1; stderr ends:\nown")]
    [InlineData("ulimit -c 0\nsh -c 'kill -SEGV $$'", "ended by signal 11 (SIGSEGV)")]
    [InlineData("ulimit -c 0\nsh -c 'kill -SEGV $$' <(true)", "ended by signal 11 (SIGSEGV)")]
    [InlineData("ulimit -c 0\nfor i in 1; do :; done; sh -c 'kill -SEGV $$'", "ended by signal 11 (SIGSEGV)")]
    public async Task The_message_names_the_line_only_if_it_is_known(string script, string message)
    {
        await using TestNet net = TestNet.Create();

        ActivityOutcome.Failed failed = await net.Add("alpha").Fail(Orders.Single(Bash(script)));

        Assert.Equal(message, failed.Message.Split("\nworkspace kept")[0]);
    }

    // Each script checks its own result and ends with 9, so a misplaced insertion shows as another code.
    [Theory]
    [InlineData("true\nsh -c 'test \"$0\" = \"a\nb\" && exit 9' 'a\nb'")]
    [InlineData("true\nsh <<END\nexit 9\nEND")]
    [InlineData("true\nsh <<-'A B'\n\texit 9\n\tA B")]
    [InlineData("x=\"$(echo \")\n\")\"\nsh -c \"exit $((${#x} + 8))\"")]
    [InlineData("x=$(case a in a) echo '\"';; esac)\nsh -c 'exit 9' \"\n\"")]
    [InlineData("x=$((1 << 3))\nsh -c \"exit $((x + 1))\"")]
    [InlineData("case a in\n a) sh -c 'exit 9';;\nesac")]
    [InlineData("false ||\n  # why\n  sh -c 'exit 9'")]
    [InlineData("true\nsh -c \\\n 'exit 9'")]
    [InlineData("true\n[[ a == b\n || a == a ]] && sh -c 'exit 9'")]
    [InlineData("echo 9 > /dev/null\nsh -c \"exit $_\"")]
    public async Task A_script_does_what_it_says(string script)
    {
        await using TestNet net = TestNet.Create();

        ActivityOutcome.Failed failed = await net.Add("alpha").Fail(Orders.Single(Bash(script)));

        Assert.StartsWith("exit code 9", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_last_program_replaces_the_shell_and_has_its_grace_after_SIGTERM()
    {
        await using TestNet net = TestNet.Create();
        ActivitySpec spec = Bash(
            "export shell=$$\n"
            + "sh -c 'trap \"sleep 0.2; test $$ = $shell && echo saved >&2; exit 0\" TERM; sleep 300 & wait'");

        ActivityOutcome.Failed failed =
            await net.Add("alpha").Fail(Orders.Single(spec with { TimeLimit = TimeSpan.FromSeconds(2) }));

        Assert.Equal(ErrorCode.TimedOut, failed.Code);
        Assert.Contains("stderr ends:\nsaved", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_that_counts_as_a_full_disk_says_so()
    {
        await using TestNet net = TestNet.Create();

        ActivityOutcome.Failed failed =
            await net.Add("alpha").Fail(Orders.Single(Bash("echo 'No space left on device' >&2; exit 1")));

        Assert.Equal(ErrorCode.DiskFull, failed.Code);
        Assert.StartsWith(
            "the disk is full, or the program said so: exit code 1", failed.Message, StringComparison.Ordinal);
    }

    private static ActivitySpec Bash(string script) => Orders.Sh("run", "") with
    {
        Arguments = [$"set -euo pipefail; {script}"],
        Options = new Dictionary<string, string> { ["shell"] = "/bin/bash" },
    };
}
