using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Simulation.Scheduling;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>The weighted policy on production cores, and its planner alone.</summary>
public sealed class WeightedPolicyTests
{
    private static readonly ObjectiveWeights s_makespan = new(1, 0, 0, 0, 0);
    private static readonly ObjectiveWeights s_throughput = new(0, 0, 1, 0, 0);

    [Fact]
    public void Makespan_packs_what_longest_first_does_not()
    {
        // Longest first takes 70 s on two cores.
        BatchCluster cluster = Busy(2, s_makespan);
        cluster.Submit(((int[])[30, 30, 20, 20, 20]).Select((seconds, i) => Job($"j{i}", seconds)));

        cluster.Run();

        Assert.Equal(10 + 60, cluster.Seconds, 0.5);
    }

    [Theory]
    [InlineData(0, 0, 1, 0, "short")]
    [InlineData(0, 1, 0, 0, "wide")]
    [InlineData(0, 0, 0, 1, "old")]
    public void Each_objective_starts_its_own_favourite(
        int makespan, int utilisation, int throughput, int waiting, string first)
    {
        BatchCluster cluster = Busy(4, new(makespan, utilisation, throughput, waiting, 0), seconds: 1000);
        cluster.Submit(
            Job("old", 30, cores: 3),
            Job("wide", 30, cores: 4) with { ArrivalSeconds = 990 },
            Job("short", 5, cores: 3) with { ArrivalSeconds = 995 });

        cluster.Run();

        Assert.Equal(first, cluster.Runs[1].Job.Name);
    }

    [Theory]
    [InlineData(0, 6)]
    [InlineData(1, 1)]
    public void Fairness_lets_a_small_user_pass_a_large_one(int fairness, int position)
    {
        BatchCluster cluster = Busy(1, new(0, 0, 1 - fairness, 0, fairness));
        cluster.Submit(
            [.. Enumerable.Range(0, 5).Select(i => Job($"j{i}", 10)), Job("small", 11) with { User = "bo" }]);

        cluster.Run();

        Assert.Equal("small", cluster.Runs[position].Job.Name);
    }

    [Fact]
    public void A_short_job_fills_the_gap_before_a_wide_one_and_a_long_job_does_not()
    {
        BatchCluster cluster = Cluster(1, 4, new(0, 0, 0, 1, 0));
        cluster.Submit(
            Job("running", 100, cores: 2) with { ArrivalSeconds = 0 },
            Job("wide", 10, cores: 4),
            Job("long", 5000, cores: 2) with { ArrivalSeconds = 2 },
            Job("short", 50, cores: 2) with { ArrivalSeconds = 3 });

        cluster.Run();

        Assert.Equal(
            [("running", 0), ("short", 3), ("wide", 100), ("long", 110)],
            cluster.Runs.Select(run => (run.Job.Name, (int)run.StartSeconds)));
    }

    [Fact]
    public void New_weights_reorder_work_that_already_waits_and_explain_has_the_plan()
    {
        BatchCluster cluster = Busy(2, s_throughput);
        cluster.Submit(Job("long", 100), Job("a", 10), Job("b", 10), Job("c", 10));
        cluster.Run(5);
        Assert.Equal("the weighted policy plans to start it on agent-0 in about 16 s", Explain());

        cluster.Append(new LogEntry.PolicyChanged(new PolicySettings("weighted") { Weights = s_makespan }));

        Assert.Equal("the weighted policy plans to start it on agent-0 in about 6 s", Explain());
        cluster.Run();
        Assert.Equal(10 + 100, cluster.Seconds, 0.5);

        string Explain() =>
            cluster.Queries.Policy.Explain(cluster.Queries.Find(CampaignId.Parse("c1"))!, 0, cluster.Now).Single();
    }

    [Fact]
    public void An_owners_priorities_come_before_the_objectives()
    {
        BatchCluster cluster = Busy(1, s_throughput);
        cluster.Submit(Job("short", 2), Job("middle", 20), Job("urgent", 100) with { Priority = 1 });

        cluster.Run();

        Assert.Equal(["urgent", "short", "middle"], cluster.Runs.Skip(1).Select(run => run.Job.Name));
    }

    [Theory]
    [InlineData(0, "j")]
    [InlineData(1, "other")]
    public void A_queue_that_is_too_long_to_plan_follows_the_weights_too(int fairness, string second)
    {
        BatchCluster cluster = Busy(2, new(0, 0, 1, 0, fairness));
        cluster.Submit(
            [Job("other", 50) with { User = "bo" }, .. Enumerable.Range(0, 140).Select(i => Job("j", 142 - i - 1))]);

        cluster.Run(11);

        Assert.Equal(2, cluster.Runs.Skip(1).Min(run => run.Job.Seconds));
        Assert.Equal(second, cluster.Runs.Skip(1).MaxBy(run => run.Job.Seconds)!.Job.Name);
    }

    [Fact]
    public void On_several_agents_it_keeps_to_their_resources_and_beats_the_default()
    {
        Random random = new(1);
        BatchJob[] jobs =
        [
            .. Enumerable.Range(0, 30).Select(i =>
                new BatchJob($"j{i}", $"u{i % 3}", i / 3, random.Next(2, 15), random.Next(1, 9), random.Next(64))),
        ];
        (BatchCluster cluster, BatchCluster plain) = (Cluster(4, 8, ObjectiveWeights.Equal), new(4, 8, 64));
        cluster.Submit(jobs);
        plain.Submit(jobs);

        cluster.Run();
        plain.Run();

        Assert.Equal((30, false), (cluster.Runs.Count, cluster.IsProposerReported));
        Assert.InRange(cluster.RoundTimeouts, 0, plain.RoundTimeouts);
        Assert.InRange(cluster.Runs.Sum(run => run.WaitSeconds), 0, 0.9 * plain.Runs.Sum(run => run.WaitSeconds));
        Assert.All(cluster.Runs, run =>
        {
            BatchJob[] beside =
            [
                .. from other in cluster.Runs
                   where other.Agent == run.Agent && other.StartSeconds <= run.StartSeconds
                       && other.EndSeconds > run.StartSeconds + 1e-6
                   select other.Job,
            ];
            Assert.True(beside.Sum(job => job.Cores) <= 8 && beside.Sum(job => job.MemoryGb) <= 64);
        });
    }

    [Fact]
    public void Every_plan_is_feasible_and_the_search_is_bounded_and_repeatable()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            Random random = new(seed);
            Resources Draw() => new(random.Next(0, 5) * 1000, random.Next(9), random.Next(2));
            PlanAgent[] agents =
            [
                .. Enumerable.Range(0, 1 + (seed % 3))
                    .Select(i => new PlanAgent(new Resources(4000, 8, 1), 500 << i, [(Draw(), random.Next(1, 50))])),
            ];
            PlanJob[] jobs =
            [
                .. Enumerable.Range(0, 1 + (seed % 20)).Select(i =>
                    new PlanJob(Draw(), random.Next(1, 99), [.. Enumerable.Range(0, 1 + (i % agents.Length))])),
            ];
            int[] order = [.. Enumerable.Range(0, jobs.Length)];
            PlanSearch search = new(ObjectiveWeights.Equal, jobs, agents);

            IReadOnlyList<PlannedRun> plan = search.Improve(order, 20_000, new Rng(1));

            Assert.InRange(search.Steps, 1, 25_000);
            Assert.Equal(plan, new PlanSearch(ObjectiveWeights.Equal, jobs, agents).Improve(order, 20_000, new Rng(1)));
            Assert.Equal(order, plan.Select(run => run.Job).Order());
            Assert.All(plan, run => Assert.True(
                jobs[run.Job].Agents.Contains(run.Agent) && plan
                    .Where(other => other.Agent == run.Agent && other.StartMicros <= run.StartMicros)
                    .Select(other => (jobs[other.Job].Needs, Micros: other.EndMicros)).Concat(agents[run.Agent].Runs)
                    .Where(other => other.Micros > run.StartMicros)
                    .Aggregate(new Resources(0), (sum, other) => sum.Plus(other.Needs))
                    .FitsIn(agents[run.Agent].Offered)));
        }
    }

    private static BatchJob Job(string name, int seconds, int cores = 1) => new(name, "ann", 1, seconds, cores);

    private static BatchCluster Cluster(int agents, int cores, ObjectiveWeights weights)
    {
        BatchCluster cluster = new(agents, cores, 64);
        cluster.Append(new LogEntry.PolicyChanged(new PolicySettings("weighted") { Weights = weights }));
        return cluster;
    }

    // One agent, which a first job fills while the others arrive.
    private static BatchCluster Busy(int cores, ObjectiveWeights weights, int seconds = 10)
    {
        BatchCluster cluster = Cluster(1, cores, weights);
        cluster.Submit(new BatchJob("first", "ann", 0, seconds, cores));
        return cluster;
    }
}
