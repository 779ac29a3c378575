using Swarm.Agent.Configuration;
using Swarm.Cli.Agent;
using Swarm.Cli.Output;
using Xunit;

namespace Swarm.UnitTests.Cli;

public sealed class BatchJobCheckTests
{
    [Theory]
    [InlineData(null, null, "shared folder")]
    [InlineData("n1 1 127", null, "")]
    [InlineData("n1 0 0", "slurm", "")]
    [InlineData("n1 124 127", "slurm", "way back, swarm on nodes")]
    public void Only_what_the_agent_needs_is_an_error(string? lines, string? system, string errors)
    {
        AgentOptions options = new() { Workers = new() { Groups = [new() { Name = "cpu", By = system }] } };

        DoctorFinding[] findings = BatchJobCheck.Describe(options, "7", "login1:7411", lines?.Split(' '));

        Assert.Equal(errors, string.Join(", ", findings.Where(one => one.Verdict == Tone.Bad).Select(one => one.Check)));
    }
}
