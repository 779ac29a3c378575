using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>How the log makes work wait for a source, a server or disk space.</summary>
public sealed class WaitTests
{
    private const long Minute = 60_000_000;

    private static readonly Outage s_server = Outage.BusyServer with { Name = "https://archive" };
    private static readonly Outage s_scope = new(OutageKind.Agent, "scope", IsConfirmed: true);
    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);

    private readonly LogBuilder _log = new();
    private MemberKey _a;
    private CampaignRecord _campaign = null!;

    private CampaignLedger Ledger => _log.State.Ledger;

    [Theory]
    [InlineData(true, null, 3 * 24 * 60)]
    [InlineData(false, null, 5)]
    [InlineData(false, 90, 90)]
    [InlineData(true, 0, 0)]
    public void It_fails_at_its_limit_without_using_releases(bool hasAnswered, int? limit, int minutes)
    {
        Start(1, limit);
        long start = _log.State.BrokerMicros;
        while (RunReady(Met(s_server with { IsConfirmed = hasAnswered })) > 0 && !_campaign.IsFinal)
        {
            Assert.Equal(s_server.Name, _campaign.NoteOf(0).Facts.Wait?.Subject);
            PassUntilDue();
        }

        Assert.Equal(minutes, (_log.State.BrokerMicros - start) / Minute);
        Assert.Contains(_log.LastResult.Changes, change => change.Code == ErrorCode.WaitExpired);
        Assert.Equal(0, _campaign.Activities[0].Releases);
        Assert.Equal(0, _log.State.Backoff.RemainingMicros(_a.Agent, _campaign.Graph.Id, start));
        Assert.Empty(Ledger.Outages.Groups);
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Ten_thousand_activities_wait_for_a_weekend_with_one_probe_at_a_time()
    {
        Start(10_000);
        long end = _log.State.BrokerMicros + (60 * 60 * Minute);
        int tries = 0;
        while (_log.State.BrokerMicros < end)
        {
            tries += RunReady(Met(s_server));
            PassUntilDue();
        }

        int rounds = Enumerable.Range(0, 100).TakeWhile(_ => RunReady(s_done) > 0).Count();

        Assert.InRange(tries, 10_000, 10_800);
        Assert.InRange(rounds, 2, 8);
        Assert.Equal(ActivityState.Completed, _campaign.State);
    }

    [Fact]
    public void Readers_of_an_absent_agent_do_not_try_until_it_returns()
    {
        Start(3);
        RunReady(Met(s_scope));
        _log.Wait(48 * 60 * Minute);
        MemberKey scope = _log.Join("scope");
        Assert.Equal(0, Ledger.Ready.Count);

        _log.Install([_a], _a, scope);

        Assert.Equal(3, Ledger.Ready.Count);
        Assert.Empty(Ledger.Outages.Groups);
    }

    [Theory]
    [InlineData(ProtocolVersion.Waits - 1, "scope")]
    [InlineData(ProtocolVersion.Waits, "not a source")]
    public void An_older_protocol_or_a_false_source_gives_a_plain_release(int protocol, string source)
    {
        Start(1, null, protocol);
        RunReady(Met(s_scope with { Name = source }));

        Assert.Equal((1, 1), (Ledger.Ready.Count, (int)_campaign.Activities[0].Releases));
    }

    [Theory]
    [InlineData(false, ActivityState.Created)]
    [InlineData(true, ActivityState.Failed)]
    public void Another_agent_tries_before_it_waits_for_space_or_fails(bool isTooLarge, ActivityState then)
    {
        Start(1);
        MemberKey b = _log.Join("b");
        _log.Install([_a], _a, b);
        ActivityOutcome full = new ActivityOutcome.Failed(ErrorCode.DiskFull, "full", RunFigures.None)
        {
            Outage = isTooLarge ? Outage.Permanent : null,
        };

        _log.Run(_campaign.Graph, 0, _a, full);
        Assert.True(Ledger.IsLeftToOthers(_campaign, 0, _a.Agent, _log.State.BrokerMicros));
        _log.Run(_campaign.Graph, 0, b, full);

        Assert.Equal(then, _campaign.Activities[0].State);
    }

    [Theory]
    [InlineData(ProtocolVersion.Waits, 0, 9)]
    [InlineData(ProtocolVersion.Waits, 600, 90)]
    [InlineData(ProtocolVersion.Waits - 1, 600, 9)]
    public void Drains_that_are_far_apart_count_less(int protocol, int minutes, int attempts)
    {
        Start(1, null, protocol);
        do
        {
            _log.Wait(minutes * Minute);
        }
        while (RunReady(new ActivityOutcome.Released(ErrorCode.Draining, "draining")) > 0);

        Assert.Equal((ActivityState.Failed, attempts), (_campaign.State, _campaign.Activities[0].Attempt.Number));
    }

    private static ActivityOutcome.Released Met(Outage outage) =>
        new(ErrorCode.TransferFailed, "it is down") { Outage = outage };

    private void Start(int count, int? limitMinutes = null, int protocol = ProtocolVersion.Latest)
    {
        _a = _log.Found("a", protocol);
        ActivitySpec reader = new()
        {
            Name = "",
            Plugin = "noop",
            Inputs = [ActivityInput.Of(DataRef.Parse("scope://frames"))],
            WaitLimit = limitMinutes * TimeSpan.FromMinutes(1),
        };
        _campaign = _log.Submit(
            CampaignOwner.Anonymous, null, [.. Enumerable.Range(0, count).Select(i => reader with { Name = $"r{i}" })]);
    }

    private int RunReady(ActivityOutcome outcome)
    {
        BatchItem[] items =
            [.. Ledger.Ready.In(0).Select(one => new BatchItem(one.Activity, AttemptOf(one.Index), _a))];
        if (items.Length > 0)
        {
            _log.Decide(new Batch(items));
            _log.Read("a", new LogEntry.Finished(
                _a, [.. items.Select(item => new RunResult(item.Activity, item.Attempt, outcome))]));
        }

        return items.Length;

        Attempt AttemptOf(int index) => _campaign.Activities[index].Attempt;
    }

    private void PassUntilDue()
    {
        _log.Wait(Ledger.Outages.NextMicros - _log.State.BrokerMicros);
        _log.Read("a", new LogEntry.Running(_a, []));
    }
}
