using Microsoft.Extensions.Configuration;
using Swarm.Agent.Wire;
using Swarm.Cli.Agent;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation.Losses;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Batch jobs that the batch system limits, and not the size of their agent.</summary>
public sealed class ClusterJobTests
{
    public static TheoryData<string> Scenarios => [.. ClusterCommand.Cases];

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void Batch_jobs_have_the_right_limits_on_number_size_and_walltime(string name) =>
        Assert.Null(Record.Exception(() => ClusterCommand.Run(name)));

    [Theory]
    [InlineData("Gpus", true)]
    [InlineData("cores", false)]
    public void Cores_are_explicit_only_if_a_setting_names_them(string key, bool isDefault)
    {
        IConfiguration settings = new ConfigurationBuilder()
            .AddInMemoryCollection([new(key, $"{Environment.ProcessorCount}")]).Build();

        Assert.Equal(isDefault, AgentHost.OptionsOf(settings).HasDefaultCores);
    }

    [Fact]
    public void The_wire_and_a_snapshot_keep_the_plugins_of_a_cluster()
    {
        Capabilities own = new(["slurm"], [], [], Resources.OneCore, 1000) { ClusterPlugins = ["slurm"] };
        SnapshotWriter to = new();
        to.AddCapabilities(own).Add(7);
        SnapshotReader from = new(to.Written);

        Assert.Equal(["slurm"], MembershipCodec.Read(MembershipCodec.Write(own)).ClusterPlugins);
        Assert.Equal(["slurm"], from.Capabilities().ClusterPlugins);
        Assert.Equal(7, from.Int32());
    }
}
