using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>The ledger sizes the attempts of activities with automatic limits.</summary>
public sealed class AutomaticLimitTests
{
    private const long Mib = 1 << 20;
    private const long Minute = 60_000_000;

    private static readonly CampaignOwner s_ann = new("ann", []);

    private static readonly ActivitySpec s_sort = new()
    {
        Name = "sort",
        Plugin = "noop",
        Resources = new Resources(1000, 1000 * Mib),
        TimeLimit = TimeSpan.FromMinutes(30),
        Automatic = AutomaticLimits.Both,
    };

    private static readonly ActivitySpec s_job = s_sort with
    {
        Plugin = "slurm",
        Arguments = ["sort"],
        Inputs = [ActivityInput.Of(DataRef.Parse("https://archive/reads"))],
    };

    private readonly LogBuilder _log = new(memoryBytes: 8000 * Mib);

    [Theory]
    [InlineData(ErrorCode.OutOfMemory, new long[] { 150 * Mib, 1000 * Mib })]
    [InlineData(ErrorCode.TimedOut, new long[] { 5 * Minute, 30 * Minute })]
    public void A_kill_leads_to_the_declared_limit_and_fails_the_activity_only_at_that(
        ErrorCode code, long[] limits)
    {
        CampaignRecord next = SecondRun(s_sort);
        foreach (long limit in limits)
        {
            Assert.Equal((ActivityState.Queued, limit), (next.Activities[0].State, Limits(next).ExceededBy(code)));
            Assert.False(next.HasFailedAt(0, _log.State.View.Members[0].Agent));
            _log.Run(next.Graph, 0, new ActivityOutcome.Failed(code, "killed", RunFigures.None));
        }

        Assert.Equal(ActivityState.Failed, next.State);
    }

    [Fact]
    public void A_retry_policy_goes_on_from_the_declared_limit()
    {
        CampaignRecord next = SecondRun(s_sort with { Retries = 1, RetryPolicy = new(MemoryPercent: 300) });
        for (int kills = 0; kills < 2; kills++)
        {
            _log.Run(next.Graph, 0, new ActivityOutcome.Failed(ErrorCode.OutOfMemory, "killed", RunFigures.None));
        }

        Assert.Equal(new RunLimits(3000 * Mib, 30 * Minute), Limits(next));
    }

    [Fact]
    public void A_kill_raises_the_request_of_the_next_campaign_but_not_that_of_another_owner()
    {
        CampaignRecord next = SecondRun(s_sort);
        _log.Run(next.Graph, 0, new ActivityOutcome.Failed(ErrorCode.OutOfMemory, "killed", RunFigures.None));

        Assert.InRange(Limits(_log.Submit(s_ann, null, [s_sort])).MemoryBytes, 300 * Mib, 400 * Mib);
        Assert.Equal(RunLimits.Of(s_sort), Limits(_log.Submit(new CampaignOwner("bob", []), null, [s_sort])));
    }

    [Theory]
    [InlineData("slurm")]
    [InlineData("noop")]
    public void The_reader_of_a_URL_is_sized_by_its_agent_which_says_what_it_got(string plugin)
    {
        CampaignRecord next = SecondRun(s_job with { Plugin = plugin });
        RunOrder order = next.OrderOf(0, Attempt.First, _log.State.View);
        RunLimits Sized(long bytes) =>
            RunLimits.Of((order with { Sizer = _log.State.Ledger.AgentSizerOf(next, 0) }).SizedFor(bytes));
        void Kill(RunLimits granted) => _log.Run(
            next.Graph, 0, new ActivityOutcome.Failed(ErrorCode.TimedOut, "killed", new() { Granted = granted }));

        Assert.All([Limits(next), Sized(0), Sized(5000)], limits => Assert.Equal(RunLimits.Of(s_job), limits));
        Assert.Equal(new RunLimits(150 * Mib, 5 * Minute), Sized(1000));
        Assert.Equal(new RunLimits(300 * Mib, 9 * Minute), Sized(2000));

        // An agent that was restarted meanwhile does not know what it has granted.
        Kill(plugin == "slurm" ? default : Sized(1000));
        Assert.Equal((ActivityState.Queued, RunLimits.Of(s_job)), (next.Activities[0].State, Sized(1000)));
        Kill(default);
        Assert.Equal(ActivityState.Failed, next.State);
    }

    [Theory]
    [InlineData(ProtocolVersion.InputSizes, 777)]
    [InlineData(ProtocolVersion.InputSizes - 1, 0)]
    public void The_size_of_an_outside_input_is_known_while_its_reader_runs(int protocol, long known)
    {
        MemberKey a = _log.Found("a", protocol);
        CampaignRecord campaign = _log.Submit(s_ann, null, [s_job with { Automatic = AutomaticLimits.None }]);
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 0, a);

        _log.Read("a", new LogEntry.Running(a, [new(activity, attempt, ActivityState.Running) { InputBytes = 777 }]));

        Assert.Equal(known, campaign.Sizes.InputBytesOf(0));
    }

    private static RunLimits Limits(CampaignRecord campaign) => RunLimits.Of(campaign.Spec(0));

    // The first run takes a minute and 50 MiB.
    private CampaignRecord SecondRun(ActivitySpec spec)
    {
        MemberKey a = _log.Found("a");
        CampaignRecord first = _log.Submit(s_ann, null, [spec]);
        Assert.Equal(RunLimits.Of(spec), Limits(first));
        (ActivityId, Attempt) run = _log.Assign(first.Graph, 0, a);
        _log.Wait(Minute);
        RunFigures figures = new(RunMicros: Minute) { Usage = new(0, 50 * Mib), InputBytes = 1000 * spec.Inputs.Count };
        _log.End(run, a, new ActivityOutcome.Succeeded(OutputManifest.Empty, figures));
        return _log.Submit(s_ann, null, [spec]);
    }
}
