using Swarm.Core.Policies;
using Swarm.Core.Views;
using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Runs the production core in simulated swarms with random faults, and checks determinism.</summary>
public sealed class SimulationTests
{
    private static readonly SimOptions s_healthy = new() { Plan = FaultPlan.None, IsUserSteady = true };

    [Theory]
    [InlineData(1)]
    [InlineData(5_000)]
    public void No_small_seed_violates_an_invariant(ulong from)
    {
        long steps = 0;
        for (ulong seed = from; seed < from + 30; seed++)
        {
            Simulator simulator = new(seed);
            simulator.Run();
            steps += simulator.Steps;

            // Regression: loss claims and refutations flooded the log.
            Assert.InRange(simulator.Entries, 1, 2_000);
        }

        Assert.True(steps > 30_000, $"only {steps} steps: the swarms did nothing");
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void No_fault_schedule_violates_an_invariant()
    {
        HashSet<string> kinds = [];
        for (ulong seed = 1; seed <= 10; seed++)
        {
            Simulator simulator = new(seed, new SimOptions { Scale = SimScale.Schedule });
            simulator.Run();
            kinds.UnionWith(simulator.Plan.Kinds);
        }

        Assert.True(kinds.Count >= 15, $"only {kinds.Count} kinds of faults were tried");
    }

    [Theory]
    [InlineData(6_029_721)]
    [InlineData(6_032_629)]
    public void An_agent_that_restarts_during_a_broker_outage_does_not_stall_the_swarm(ulong seed)
    {
        Simulator simulator = new(seed, new SimOptions { Scale = SimScale.Schedule });

        simulator.Run();

        Assert.NotEqual(0, simulator.Decisions);
    }

    // Without advice or failures, llm and bandit decide as the default does. PolicySimulationTests covers them.
    public static TheoryData<PolicyKind> OtherPolicies =>
        [.. Enum.GetValues<PolicyKind>().Except([PolicyKind.Swarm, PolicyKind.Llm, PolicyKind.Bandit])];

    [Theory]
    [MemberData(nameof(OtherPolicies))]
    [Trait("Tier", "Full")]
    public void No_other_policy_violates_an_invariant_under_faults(PolicyKind policy)
    {
        SimOptions options = new() { Scale = SimScale.Schedule };
        Simulator ours = new((ulong)policy, options);
        Simulator theirs = new((ulong)policy, options with { Policy = policy });

        ours.Run();
        theirs.Run();

        Assert.NotEqual(ours.LogDigest, theirs.LogDigest);
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void The_same_seed_gives_the_same_run()
    {
        SimOptions options = new() { Scale = SimScale.Schedule };
        Simulator first = new(77, options);
        first.Run();
        Simulator second = new(77, options);
        second.Run();
        Assert.Equal(first.LogDigest, second.LogDigest);
        Assert.Equal((first.Steps, first.Messages), (second.Steps, second.Messages));
    }

    [Fact]
    public void The_same_seed_gives_the_same_run_with_real_signatures()
    {
        SimOptions options = new() { HasRealSignatures = true };
        Simulator first = new(7, options);
        first.Run();
        Simulator second = new(7, options);
        second.Run();
        Assert.Equal(first.LogDigest, second.LogDigest);
        Assert.Equal((first.Steps, first.Messages), (second.Steps, second.Messages));
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Without_faults_nothing_runs_twice()
    {
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Simulator simulator = new(seed, s_healthy);
            simulator.Run();
            Assert.Equal(
                (simulator.Activities, simulator.Campaigns), (simulator.Runs, simulator.Completed));
        }
    }

    /// <summary>
    /// The agent answers probes but cannot append, and no other agent writes. Log time must advance, the run must be
    /// revoked, and the agent must get no more work. Regression: of two agents, the mute collector alone knew the
    /// decision and did not join the next ballot.
    /// </summary>
    [Theory]
    [InlineData(AgreementMode.AllToAll)]
    [InlineData(AgreementMode.Collector)]
    [InlineData(AgreementMode.SingleVote)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Runs_of_an_agent_that_cannot_append_are_revoked_and_run_elsewhere(AgreementMode mode)
    {
        int revoked = 0;
        FaultPlan plan = new([new BrokerFaults.MuteFirstRunner(0, 0)], 0);
        for (ulong seed = 1; seed <= 16; seed++)
        {
            Simulator simulator = new(seed, s_healthy with { Plan = plan, Mode = mode });
            if (simulator.Agents > 1)
            {
                simulator.Run();
                revoked += simulator.Revocations > 0 ? 1 : 0;
                Assert.InRange(simulator.ElapsedMicros, 0, 60_000_000);
            }
        }

        Assert.True(revoked > 6, $"only {revoked} runs had to be taken back: the test tests nothing");
    }

    /// <summary>
    /// Regression: an activity that had failed on all other agents waited for the mute one, which gets no assignments.
    /// </summary>
    [Fact]
    public void A_failed_activity_does_not_wait_for_an_agent_that_cannot_append()
    {
        FaultPlan plan = new(
            [new BrokerFaults.MuteFirstRunner(0, 0), new RunFaults.FailingRuns(0, 30_000_000, 300)], 30_000_000);
        for (ulong seed = 1; seed <= 12; seed++)
        {
            Simulator simulator = new(seed, s_healthy with { Plan = plan });
            if (simulator.Agents > 1)
            {
                simulator.Run();
            }
        }
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void A_broker_outage_causes_no_revocation()
    {
        FaultPlan plan = new(
            [new BrokerFaults.Outage(500_000, 11_000_000), new BrokerFaults.Outage(18_000_000, 12_000_000)],
            30_000_000);
        for (ulong seed = 1; seed <= 5; seed++)
        {
            Simulator simulator = new(seed, s_healthy with { Plan = plan });
            simulator.Run();

            Assert.Equal((seed, 0), (seed, simulator.Revocations));
        }
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void A_hung_run_is_revoked_after_its_limit()
    {
        int revoked = 0;
        FaultPlan plan = new([new RunFaults.StuckRuns(0, 20_000_000, 200)], 20_000_000);
        for (ulong seed = 1; seed <= 10; seed++)
        {
            Simulator simulator = new(seed, s_healthy with { Plan = plan });
            simulator.Run();
            revoked += simulator.Revocations;
        }

        Assert.True(revoked > 10, $"only {revoked} runs were taken back");
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void An_idle_swarm_has_no_appends_or_ballot_timeouts()
    {
        for (ulong seed = 1; seed <= 3; seed++)
        {
            Simulator simulator = new(seed);
            simulator.Run();
            simulator.Rest(60_000_000);
            (int entries, int timeouts) = (simulator.Entries, simulator.RoundTimeouts);

            simulator.Rest(120_000_000);

            Assert.Equal((seed, entries, timeouts), (seed, simulator.Entries, simulator.RoundTimeouts));
        }
    }
}
