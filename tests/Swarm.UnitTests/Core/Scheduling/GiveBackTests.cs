using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>An agent gives back the runs that it has prefetched behind a long one.</summary>
public sealed class GiveBackTests
{
    private static readonly ActivitySpec s_step = new() { Name = "x", Plugin = "noop" };

    private static readonly ActivityOutcome s_givenBack = new ActivityOutcome.Released(ErrorCode.Draining, "busy")
    {
        Facts = new StatusFacts { Cause = StatusCause.GivenBack },
    };

    private readonly LogBuilder _log = new();

    [Theory]
    [InlineData("behind-long")]
    [InlineData("behind-long-unseen")]
    public void An_idle_agent_gets_the_work_that_was_prefetched_behind_a_long_run(string scenario) =>
        Assert.Null(Record.Exception(() => ScenarioRun.Run(scenario, 1)));

    [Theory]
    [InlineData(3, "", ProtocolVersion.GivenBackRuns, true)]
    [InlineData(1, "", ProtocolVersion.GivenBackRuns, false)]
    [InlineData(3, "agent-0", ProtocolVersion.GivenBackRuns, false)]
    [InlineData(3, "", ProtocolVersion.GivenBackRuns - 1, false)]
    public void Work_is_given_back_only_if_another_member_can_run_it_and_never_twice_in_one_stall(
        int agents, string place, int protocol, bool isGivenBack)
    {
        ActivitySpec step = s_step with
        {
            Step = "x",
            TimeLimit = TimeSpan.FromMinutes(5),
            Placement = place.Length > 0 ? Placement.Parse(place) : Placement.Anywhere,
        };
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"), "c", [.. Enumerable.Range(0, 300).Select(i => step with { Name = $"x{i}" })], []);
        Scenario scenario = new(
            "stall",
            [.. Enumerable.Repeat(_log.Settings.Capabilities, agents)],
            [(0, new LogEntry.CampaignSubmitted(graph, Digest.Of([1])))])
        {
            Undeclared = spec => (spec.Name == "x200" ? 10_000_000 : 5_000, 0),
        };
        Simulator simulator = new(1, new SimOptions
        {
            Scale = new SimScale(agents, agents, 1, 1, 0),
            Scenario = scenario,
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Protocol = protocol,
        });

        simulator.World.Begin();
        simulator.Rest(Scenario.StartMicros + 20_000_000);

        ActivityId[] givenBack =
        [
            .. simulator.World.EventLog.Entries.Select(entry => entry.Event).OfType<LogEntry.Finished>()
                .SelectMany(entry => entry.Runs).Where(run => run.Outcome is ActivityOutcome.Released)
                .Select(run => run.Activity),
        ];
        Assert.Equal(1, simulator.World.User.Completed);
        Assert.Equal(isGivenBack, givenBack.Length > 0);
        Assert.Distinct(givenBack);
    }

    [Fact]
    public void Giving_back_uses_up_nothing_and_blames_nobody()
    {
        MemberKey agent = _log.Found("a");
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, [s_step with { StartsOnce = true }]);

        for (int i = 0; i < CampaignLedger.MaxGivenBackAttempt; i++)
        {
            _log.Run(campaign.Graph, 0, s_givenBack);
            Assert.Empty(_log.LastResult.Ended);
        }

        Assert.True(campaign.Activities[0] is { State: ActivityState.Queued, Releases: 0, Tries: 0 });
        Assert.False(campaign.HasFailedAt(0, agent.Agent));

        _log.Run(campaign.Graph, 0, s_givenBack);

        Assert.Equal(1, campaign.Activities[0].Releases);
    }

    [Theory]
    [InlineData(ProtocolVersion.GivenBackRuns, true)]
    [InlineData(ProtocolVersion.GivenBackRuns - 1, false)]
    public void It_is_a_requeue_after_the_start_or_under_an_older_protocol(int protocol, bool hasStarted)
    {
        MemberKey agent = _log.Found("a", protocol);
        CampaignRecord campaign = _log.Submit(CampaignOwner.Anonymous, null, [s_step]);
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 0, agent);
        ActivityState reported = hasStarted ? ActivityState.Running : ActivityState.Assigned;
        _log.Read("a", new LogEntry.Running(agent, [new RunReport(activity, attempt, reported)]));

        _log.End((activity, attempt), agent, s_givenBack);

        Assert.Equal(1, campaign.Activities[0].Releases);
    }

    [Fact]
    public void Explain_says_that_an_assigned_activity_may_be_queued_at_its_agent()
    {
        SoloSwarm solo = new();
        CampaignGraph graph = solo.Submit(s_step, s_step with { Name = "y" });
        solo.Assign(new ActivityId(graph.Id, 1));
        solo.Pass(1_000_000);

        Assert.Contains(
            "solo has accepted more work than it has cores, so it may be queued there",
            solo.Core.Queries.Explain(graph.Id, 1, solo.Now));
    }

    [Fact]
    public void A_free_core_is_offered_although_a_wide_run_is_queued_behind_a_long_one()
    {
        SoloSwarm solo = new(offers: new Resources(2000));
        ActivitySpec brief = s_step with { ExpectedTime = TimeSpan.FromMilliseconds(10) };
        CampaignGraph graph = solo.Submit(
            brief with { Name = "long", Priority = 1 },
            brief with { Name = "gate", Priority = 1 },
            brief with { Name = "wide", Resources = new Resources(2000) },
            brief with { Name = "short", After = ["gate"] });
        solo.Assign(new ActivityId(graph.Id, 2));

        solo.End(solo.Runs.Single(run => run.Spec.Name == "gate"), OutputManifest.Empty);

        Assert.Equal("short", solo.Runs[^1].Spec.Name);
    }
}
