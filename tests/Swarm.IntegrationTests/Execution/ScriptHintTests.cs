using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>A script that cannot start fails with a message that names the cause.</summary>
public sealed class ScriptHintTests
{
    private const string Crlf = "has Windows line endings (CRLF)";

    [Theory]
    [InlineData("./job.sh", "#!/bin/sh\r\necho ok\r\n", true, Crlf)]
    [InlineData("./job.sh", "#!/usr/bin/env cat\r\nok\r\n", true, Crlf)]
    [InlineData("./job.py", "#!/usr/bin/env python3\r\nprint(1)\r\n", true, Crlf)]
    [InlineData("sh job.sh", "set -e\r\nexit 0\r\n", false, Crlf)]
    [InlineData("./job.sh", "#!/bin/sh\necho ok\n", false, "lacks the execute bit")]
    [InlineData("job.sh", "#!/bin/sh\necho ok\n", true, "write './job.sh'")]
    public async Task The_cause_is_named_with_and_without_a_shell(
        string line, string script, bool executable, string cause)
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        string name = Path.GetFileName(line.Split(' ')[^1]);
        site.Write(name, script, executable);
        ActivitySpec byShell = Orders.Sh("run", $"true && {line}").Reads($"alpha://{name}");

        foreach (ActivitySpec spec in new[] { byShell, byShell with { Arguments = line.Split(' ') } })
        {
            Assert.Contains(cause, (await site.Fail(Orders.Single(spec))).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_data_file_with_CRLF_is_not_blamed()
    {
        await using TestNet net = TestNet.Create();
        TestSite site = net.Add("alpha");
        site.Write("sheet.csv", "a,b\r\n");

        ActivityOutcome.Failed failed =
            await site.Fail(Orders.Single(Orders.Sh("run", "no-such-tool sheet.csv").Reads("alpha://sheet.csv")));

        Assert.DoesNotContain("hint", failed.Message, StringComparison.Ordinal);
    }
}
