using System.Text.RegularExpressions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;
using Swarm.Cli.Agent;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The variables that <c>--service</c> saves.</summary>
public sealed class ServiceEnvironmentTests
{
    [Theory]
    [InlineData("MODULEPATH", "/apps/modules", true)]
    [InlineData("SLURM_CONF", "/apps/slurm.conf", true)]
    [InlineData("LSF_ENVDIR", "/apps/lsf", true)]
    [InlineData("SCRATCH", "/scratch/ann", true)]
    [InlineData("CUDA_VISIBLE_DEVICES", "2,3", true)]
    [InlineData("CUDA_VISIBLE_DEVICES", "", true)]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "a=b", true)]
    [InlineData("LICENCE", "1", true)]
    [InlineData("TMPDIR", "/scratch/tmp", true)]
    [InlineData("TMPDIR", "/tmp/user/1000", false)]
    [InlineData("SSH_AUTH_SOCK", "/tmp/ssh-x/agent.1", false)]
    [InlineData("AWS_SECRET_ACCESS_KEY", "1", false)]
    [InlineData("GITHUB_TOKEN", "1", false)]
    [InlineData("SLURM_JOB_ID", "1", false)]
    [InlineData("no-name", "1", false)]
    public void What_the_agent_uses_is_saved_and_nothing_else(string name, string value, bool isSaved)
    {
        AgentOptions options = new() { Execution = new() { PassEnvironment = ["LICENCE", "no-name"] } };

        Assert.Equal(isSaved, ServiceEnvironment.Select([new(name, value)], options).Length == 1);
    }

    [Fact]
    public void The_variables_of_aws_are_saved_for_ambient_credentials() => Assert.Single(ServiceEnvironment.Select(
        [new("AWS_PROFILE", "lab")], new() { Movers = new() { S3 = [new() { AmbientCredentials = true }] } }));

    [Fact]
    public void Every_variable_that_the_agents_code_names_where_it_reads_them_is_saved_or_set_by_others()
    {
        // Set by systemd, by Swarm for its children, or inside a sandbox, a shell or a batch job; the last is a value.
        string[] others =
        [
            "SYSTEMD_EXEC_PID", "LANG", "LC_ALL", "BASH_ENV", "BASH_FUNC_", "R_LIBS_USER", "PYTHONNOUSERSITE",
            "GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "MALLOC_TRACE", "NLSPATH", "OLDPWD", "SHLVL", "LOADEDMODULES",
            "HIP_VISIBLE_DEVICES", "GPU_DEVICE_ORDINAL", "UTC0",
        ];
        AgentVariables saved = new(new AgentOptions());

        string[] named =
        [
            .. SourceTree.Repository.CSharp("src/Swarm.Agent", "src/Swarm.Plugins")
                .Where(file => Regex.IsMatch(file.Text, @"GetEnvironmentVariable|RunEnvironment\.Read\("))
                .SelectMany(file => Regex.Matches(file.Text, "(?<=\")(?!SWARM_)[A-Z][A-Z0-9_]{3,}(?=\")"))
                .Select(match => match.Value),
        ];

        Assert.Contains("MODULEPATH", named);
        Assert.Equal("", string.Join(' ', named.Except(others).Where(name => !saved.Contains(name))));
    }

    [Fact]
    public void The_file_keeps_any_value()
    {
        KeyValuePair<string, string>[] variables =
            [new("A", ""), new("B", " \"x\" \\$y `z` 'q' \\"), new("C", "1\nD=2\n"), new("E", "#é")];

        Assert.Equal(variables, ServiceEnvironment.Read(ServiceEnvironment.Write(variables)));
    }

    [Fact]
    public void Lines_that_were_added_by_hand_are_read() => Assert.Equal(
        [new("A", "1 2"), new("B", "\\\""), new("C", ""), new("D", "4")],
        ServiceEnvironment.Read("# X=0\nA=1 2 \n\n B = '\\\"'\nC=\nD=4"));
}
