using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;
using Swarm.Agent.Workers.Transport;
using Swarm.Cli.Agent;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class SandboxedGroupTests
{
    [Theory]
    [InlineData("sandboxed", true)]
    [InlineData("founder", false)]
    public void Its_programs_are_isolated_on_the_agent_and_on_a_worker(string group, bool isIsolated)
    {
        CampaignGraph graph =
            CampaignGraph.Create(CampaignId.Parse("c"), "c", [new ActivitySpec { Name = "a", Plugin = "noop" }], []);
        RunOrder order = new(new(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>())
        {
            Owner = new("ann", [group]),
        };

        RunOrder sent = LinkCodec.Read(LinkCodec.Write(RequiredIsolation.ForWorker(order)));

        Assert.Equal(isIsolated, RequiredIsolation.GetReason(order.Owner, new ExecutionOptions()) is not null);
        Assert.Equal(isIsolated, sent.Spec.Options.ContainsKey(CommonOptions.Sandbox));
    }

    [Fact]
    public void It_gets_no_mover_that_logs_in_as_the_agent() => Assert.Equal(
        ["rsync-ssh", "sftp", "globus"],
        BuiltInMovers.All(new(), new(new HostProcessRunner(), TimeSpan.FromMinutes(1), TimeProvider.System))
            .Select(mover => GuardedMover.Of(mover, TimeProvider.System))
            .Where(mover => Record.Exception(() => mover.ForOwner(new("ann", ["sandboxed"]))) is SwarmException)
            .Select(mover => mover.Name));
}
