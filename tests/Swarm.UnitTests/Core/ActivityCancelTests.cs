using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>Canceling named activities of a campaign.</summary>
public sealed class ActivityCancelTests
{
    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);

    private readonly LogBuilder _log = new();

    [Fact]
    public void Dependants_are_skipped_the_rest_goes_on_and_a_retry_reopens_them()
    {
        MemberKey a = _log.Found("a");
        CampaignGraph graph = _log.Submit(("one", []), ("two", ["one"]), ("three", ["two"]), ("other", []));
        (ActivityId activity, Attempt attempt) = _log.Assign(graph, 0, a);

        _log.Read("a", new LogEntry.ActivitiesCanceled(graph.Id, [1, 0, 99], "wrong sample"));

        Assert.Equal([Canceled, Canceled, Skipped, Queued], States(graph));
        Assert.Equal((activity, attempt, a, false), Assert.Single(_log.LastResult.Closed));
        _log.Run(graph, 3, s_done);
        Assert.Equal(Canceled, _log.State.Ledger.Find(graph.Id)!.State);

        _log.Read("a", new LogEntry.CampaignRetried(graph.Id, []));
        Assert.Equal([Queued, Created, Created, Completed], States(graph));
    }

    [Fact]
    public void A_final_activity_stays_and_only_the_owner_may_cancel()
    {
        _log.Found("a");
        CampaignGraph graph = _log.Submit(new CampaignOwner("ann", []), ("one", []), ("two", ["one"]));
        _log.Run(graph, 0, s_done);

        _log.Read("a", new LogEntry.ActivitiesCanceled(graph.Id, [0], ""));
        Assert.NotNull(_log.LastResult.IgnoreReason);
        _log.Read("a", new LogEntry.ActivitiesCanceled(graph.Id, [1], "")
        {
            Requester = new Requester(new CampaignOwner("bob", []), 1),
        });
        Assert.NotNull(_log.LastResult.IgnoreReason);

        Assert.Equal([Completed, Queued], States(graph));
    }

    [Fact]
    public void Before_its_protocol_version_the_entry_changes_neither_state_nor_log_time()
    {
        _log.Found("a", ProtocolVersion.FoundingLimits);
        CampaignGraph graph = _log.Submit(("one", []));
        long micros = _log.State.BrokerMicros;

        _log.Read("a", new LogEntry.ActivitiesCanceled(graph.Id, [0], ""));

        Assert.Equal([Queued], States(graph));
        Assert.Equal(micros, _log.State.BrokerMicros);
    }

    private IEnumerable<ActivityState> States(CampaignGraph graph) =>
        _log.State.Ledger.Find(graph.Id)!.Activities.ToArray().Select(record => record.State);
}
