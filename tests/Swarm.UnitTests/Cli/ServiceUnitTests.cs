using Swarm.Cli.Agent;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The text of the systemd units. <c>tests/systemd.sh</c> runs them.</summary>
public sealed class ServiceUnitTests
{
    private static string[] Shipped => SourceTree.Repository.Find("docs/swarm-agent.service")!.Lines;

    [Theory]
    [InlineData("ExecStart=/usr/bin/env ")]
    [InlineData("ExecReload=/usr/bin/env ")]
    [InlineData("LimitMEMLOCK=infinity")]
    public void Both_units_start_from_a_system_program_and_may_lock_memory(string start) => Assert.All(
        [Shipped, LinesOf("/opt/swarm")],
        unit => Assert.Single(unit, line => line.StartsWith(start, StringComparison.Ordinal)));

    [Fact]
    public void The_shipped_steps_write_the_same_exemption_from_needrestart() =>
        Assert.Single(Shipped, line => line.Contains(ServiceUnit.NeedrestartExemption, StringComparison.Ordinal));

    [Theory]
    [InlineData("/${a} 5%/swarm", "/usr/bin/env \"/$${a} 5%%/swarm\"")]
    [InlineData("/os=el9/swarm", "/usr/bin/nice -n 0 \"/os=el9/swarm\"")]
    public void Any_path_names_the_program(string program, string words) =>
        Assert.Contains($"ExecStart={words} agent start --name lab", LinesOf(program));

    [Fact]
    public void Only_a_shared_unit_depends_on_the_name_of_its_host()
    {
        Assert.DoesNotContain(LinesOf("/swarm"), line => line.StartsWith("Condition", StringComparison.Ordinal));
        Assert.Contains("ConditionHost=login1", LinesOf("/swarm", "login1").TakeWhile(line => line != "[Service]"));
    }

    private static string[] LinesOf(string program, string? host = null) =>
        ServiceUnit.TextOf("lab", [program], "/service.env", TimeSpan.Zero, isSystem: true, host).Split('\n');
}
