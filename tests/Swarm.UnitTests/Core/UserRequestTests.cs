using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A user request in the log applies if the requester is authorized, whichever agent appended it.</summary>
public sealed class UserRequestTests
{
    private static readonly AgentId s_byzantine = AgentId.Parse("b");

    private readonly LogBuilder _log = new();
    private readonly CampaignGraph _graph;

    public UserRequestTests()
    {
        MemberKey founder = _log.Found("a");
        _log.Install([founder], founder, _log.Join("b"), _log.Join("c"));
        _graph = _log.Submit(User("ann"), ("one", []));
    }

    [Fact]
    public void Only_the_owner_and_operators_cancel_a_campaign()
    {
        Assert.NotNull(Read(new LogEntry.CampaignCanceled(_graph.Id, "") { Requester = By(User("bob"), 1) }));
        Assert.NotNull(Read(new LogEntry.CampaignCanceled(_graph.Id, "")
        {
            Requester = By(User("ann") with { VerificationError = "forged" }, 1),
        }));
        Assert.False(IsFinal);

        Assert.Null(Read(new LogEntry.CampaignCanceled(_graph.Id, "") { Requester = By(User("ann"), 1) }));
        Assert.True(IsFinal);
    }

    [Fact]
    public void A_superseded_request_cannot_be_replayed()
    {
        LogEntry.CampaignCanceled canceled = new(_graph.Id, "") { Requester = By(User("ann"), 5) };
        Assert.Null(Read(canceled));
        Assert.Null(Read(new LogEntry.CampaignRetried(_graph.Id, []) { Requester = By(User("ann"), 6) }));

        Assert.NotNull(Read(canceled));
        Assert.False(IsFinal);
    }

    [Fact]
    public void A_retry_reports_the_reopened_activities_to_watchers()
    {
        LogBuilder log = new();
        MemberKey founder = log.Found("a");
        log.Install([founder], founder, log.Join("b"), log.Join("c"));
        CampaignGraph graph = log.Submit(("one", []), ("two", ["one"]));
        log.Read("a", new LogEntry.CampaignCanceled(graph.Id, ""));

        log.Read("a", new LogEntry.CampaignRetried(graph.Id, []));

        Assert.Equal(
            [(-1, ActivityState.Running), (0, ActivityState.Queued), (1, ActivityState.Created)],
            log.LastResult.Changes.Select(change => (change.Activity, change.State)));
    }

    [Fact]
    public void Only_an_operator_can_clear_an_evicted_member()
    {
        Assert.Null(
            Read(new LogEntry.MemberEvicted(s_byzantine, "it lies") { Requester = By(User("ann", "operator"), 5) }));

        Assert.NotNull(Read(new LogEntry.MemberCleared(s_byzantine) { Requester = By(User("bob"), 6) }));
        Assert.NotNull(Read(new LogEntry.MemberCleared(s_byzantine) { Requester = By(CampaignOwner.Anonymous, 6) }));
        Assert.NotNull(Read(new LogEntry.MemberCleared(s_byzantine) { Requester = By(User("ann", "operator"), 4) }));
        Assert.NotNull(_log.State.Views.Bans.GetEvictionReason(s_byzantine));

        Assert.Null(Read(new LogEntry.MemberCleared(s_byzantine) { Requester = By(User("ann", "operator"), 7) }));
        Assert.Null(_log.State.Views.Bans.GetEvictionReason(s_byzantine));
    }

    private bool IsFinal => _log.State.Ledger.Find(_graph.Id)!.IsFinal;

    private string? Read(LogEntry.UserRequest request)
    {
        _log.Read("c", request);
        return _log.LastResult.IgnoreReason;
    }

    private static Requester By(CampaignOwner user, long atMicros) => new(user, atMicros);

    private static CampaignOwner User(string name, params string[] groups) => new(name, groups);
}
