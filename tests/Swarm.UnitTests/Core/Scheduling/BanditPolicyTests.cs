using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Model;
using Swarm.Simulation.Scheduling;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>The bandit policy on four production cores, whose jobs arrive a little faster than they run.</summary>
public sealed class BanditPolicyTests
{
    [Fact]
    [Trait("Tier", "Full")]
    public void It_learns_which_kind_fails_at_which_agent_and_uses_the_agent_for_the_rest()
    {
        static bool Fails(BatchJob job, int agent, double seconds) => agent == 0 && job.Name == "fold";

        BatchCluster learning = Run("bandit", 60, i => i % 5 < 2 ? "align" : "fold", Fails);
        BatchCluster unaware = Run("swarm", 60, i => i % 5 < 2 ? "align" : "fold", Fails);

        Assert.InRange(Failures(learning), 1, Failures(unaware) / 2);
        Assert.InRange(learning.Runs.Count(run => run is { Agent: 0, IsSuccess: true }), 8, 30);
        Assert.Equal(("agent-0", "fold"), learning.Queries.Policy.Learned
            .Where(one => one.SuccessPermille < 500).Select(one => (one.Agent.Text, one.Kind)).Single());
        Assert.Equal((0, false), (learning.RoundTimeouts, learning.IsProposerReported));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Full")]
    public void An_agent_that_fails_at_once_gets_little_of_the_work(bool isEachKindNew)
    {
        BatchCluster cluster = Run("bandit", 60, i => isEachKindNew ? $"k{i}" : "work", (_, agent, _) => agent == 0);

        Assert.InRange(Failures(cluster), 1, 8);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void A_recovered_agent_is_tried_again_and_regains_its_share()
    {
        BatchCluster cluster = Run("bandit", 140, _ => "work", (_, agent, seconds) => agent == 0 && seconds < 30);

        Assert.NotEqual(0, Failures(cluster));
        Assert.InRange(cluster.Runs.TakeLast(20).Count(run => run.Agent == 0), 4, 6);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Work_that_fails_everywhere_for_a_while_still_runs_everywhere()
    {
        BatchCluster cluster = Run("bandit", 40, _ => "work", (_, _, seconds) => seconds < 5);

        Assert.Equal(4, cluster.Runs.TakeLast(8).Select(run => run.Agent).Distinct().Count());
    }

    [Fact]
    public void One_owners_failures_say_nothing_about_anothers_work_and_the_table_is_bounded()
    {
        OutcomeTable table = new();
        AgentId agent = AgentId.Parse("a");
        for (int i = 0; i <= OutcomeTable.MaxArms; i++)
        {
            table.OnEnded(agent, new WorkKind("ann", "shell", $"k{i}"), isSuccess: false, i);
        }

        Assert.InRange(table.All.Count(), 1, OutcomeTable.MaxArms);
        Assert.InRange(table.Estimate(agent, new WorkKind("ann", "shell", "new"), 0).Mean, 0, 200);
        Assert.Equal(1000, table.Estimate(agent, new WorkKind("bo", "shell", "k9999"), 0).Mean);
    }

    private static int Failures(BatchCluster cluster) => cluster.Runs.Count(run => !run.IsSuccess);

    private static BatchCluster Run(
        string policy, int jobs, Func<int, string> name, Func<BatchJob, int, double, bool> fails)
    {
        BatchCluster cluster = new(4, 1, 1) { Fails = fails };
        cluster.Append(new LogEntry.PolicyChanged(new PolicySettings(policy)));
        cluster.Submit(Enumerable.Range(0, jobs).Select(i => new BatchJob(name(i), "ann", i, 5, 1)));
        cluster.Run();
        return cluster;
    }
}
