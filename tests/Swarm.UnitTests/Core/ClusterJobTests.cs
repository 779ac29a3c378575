using Microsoft.Extensions.Configuration;
using Swarm.Agent.Wire;
using Swarm.Cli.Agent;
using Swarm.Core.Authorisation;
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

    [Fact]
    public void The_next_free_place_goes_to_the_owner_who_has_no_jobs()
    {
        SoloSwarm solo = new(plugins: ["slurm"], clusterPlugins: ["slurm"]);
        Submit("ann", Capabilities.MaxClusterJobs + 30);
        Submit("bob", 1);
        Assert.Equal(Capabilities.MaxClusterJobs, solo.Runs.Count);

        solo.End(solo.Runs[0], OutputManifest.Empty);
        solo.Pass(2_000_000);

        Assert.Equal("bob-0", Assert.Single(solo.Runs.Skip(Capabilities.MaxClusterJobs)).Spec.Name);

        void Submit(string owner, int count)
        {
            ActivitySpec[] jobs =
            [
                .. Enumerable.Range(0, count).Select(i => new ActivitySpec { Name = $"{owner}-{i}", Plugin = "slurm" }),
            ];
            CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(owner), owner, jobs, []);
            solo.Append(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])) { Owner = new CampaignOwner(owner, []) });
            solo.Pass(5_000_000);
        }
    }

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
