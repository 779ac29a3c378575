using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A user request in the log applies if the requester is authorized, whichever agent appended it.</summary>
public sealed class OrderTests
{
    private static readonly AgentId s_liar = AgentId.Parse("b");

    private readonly FoldedLog _log = new();
    private readonly CampaignGraph _graph;

    public OrderTests()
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
    public void An_order_that_was_followed_by_another_cannot_be_brought_again()
    {
        LogEntry.CampaignCanceled canceled = new(_graph.Id, "") { Requester = By(User("ann"), 5) };
        Assert.Null(Read(canceled));
        Assert.Null(Read(new LogEntry.CampaignRetried(_graph.Id, []) { Requester = By(User("ann"), 6) }));

        Assert.NotNull(Read(canceled));
        Assert.False(IsFinal);
    }

    [Fact]
    public void Who_watches_a_retried_campaign_hears_of_what_waits_again()
    {
        FoldedLog log = new();
        MemberKey founder = log.Found("a");
        log.Install([founder], founder, log.Join("b"), log.Join("c"));
        CampaignGraph graph = log.Submit(("one", []), ("two", ["one"]));
        log.Read("a", new LogEntry.CampaignCanceled(graph.Id, ""));

        log.Read("a", new LogEntry.CampaignRetried(graph.Id, []));

        Assert.Equal(
            [(-1, ActivityState.Running), (0, ActivityState.Queued), (1, ActivityState.Created)],
            log.News.Changes.Select(change => (change.Activity, change.State)));
    }

    [Fact]
    public void A_liar_is_cleared_by_an_operator_alone()
    {
        Assert.Null(Read(new LogEntry.MemberEvicted(s_liar, "it lies") { Requester = By(User("ann", "operator"), 5) }));

        Assert.NotNull(Read(new LogEntry.MemberCleared(s_liar) { Requester = By(User("bob"), 6) }));
        Assert.NotNull(Read(new LogEntry.MemberCleared(s_liar) { Requester = By(CampaignOwner.Anonymous, 6) }));
        Assert.NotNull(Read(new LogEntry.MemberCleared(s_liar) { Requester = By(User("ann", "operator"), 4) }));
        Assert.NotNull(_log.Fold.Views.Bans.GetEvictionReason(s_liar));

        Assert.Null(Read(new LogEntry.MemberCleared(s_liar) { Requester = By(User("ann", "operator"), 7) }));
        Assert.Null(_log.Fold.Views.Bans.GetEvictionReason(s_liar));
    }

    private bool IsFinal => _log.Fold.Ledger.Find(_graph.Id)!.IsFinal;

    private string? Read(LogEntry.UserRequest order)
    {
        _log.Read("c", order);
        return _log.News.IgnoreReason;
    }

    private static Requester By(CampaignOwner who, long atMicros) => new(who, atMicros);

    private static CampaignOwner User(string name, params string[] groups) => new(name, groups);
}
