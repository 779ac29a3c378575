using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A member removed from the view is gone until its agent rejoins as a new incarnation.</summary>
public sealed class RosterTests
{
    private readonly LogBuilder _log = new();

    [Fact]
    public void A_removed_member_is_no_longer_a_candidate()
    {
        MemberKey a = _log.Found("a");
        MemberKey b = _log.Join("b");
        _log.Install([a], a, b);
        Assert.Equal([a, b], _log.State.View.Members.Select(member => member.Key));

        _log.Install([a, b], a);

        Assert.Equal([a], _log.State.Views.Roster.Candidates.Select(member => member.Key));
        Departure gone = Assert.Single(_log.State.Views.Roster.Departures);
        Assert.Equal((b, false, _log.State.BrokerMicros), (gone.Member.Key, gone.HasLeft, gone.BrokerMicros));
    }

    [Fact]
    public void A_removed_incarnation_cannot_be_readmitted()
    {
        MemberKey a = _log.Found("a");
        MemberKey b = _log.Join("b");
        _log.Install([a], a, b);
        _log.Install([a, b], a);

        _log.Install([a], a, b);

        Assert.NotNull(_log.LastResult.IgnoreReason);
        Assert.Equal([a], _log.State.View.Members.Select(member => member.Key));
    }

    [Fact]
    public void A_new_incarnation_of_a_removed_agent_is_a_candidate()
    {
        MemberKey a = _log.Found("a");
        MemberKey b = _log.Join("b");
        _log.Install([a], a, b);
        _log.Install([a, b], a);

        MemberKey again = _log.Join("b");
        _log.Install([a], a, again);

        Assert.Equal([a, again], _log.State.View.Members.Select(member => member.Key));
        Assert.Empty(_log.State.Views.Roster.Departures);
    }

    [Fact]
    public void A_restarted_member_has_no_departure_record()
    {
        MemberKey a = _log.Found("a");
        MemberKey b = _log.Join("b");
        _log.Install([a], a, b);
        MemberKey again = _log.Join("b");

        _log.Install([a, again], a, again);

        Assert.Equal([a, again], _log.State.Views.Roster.Candidates.Select(member => member.Key));
        Assert.Empty(_log.State.Views.Roster.Departures);
    }

    [Fact]
    public void A_graceful_departure_is_dated_by_its_leave_entry()
    {
        MemberKey a = _log.Found("a");
        MemberKey b = _log.Join("b");
        _log.Install([a], a, b);
        _log.Read("b", new LogEntry.Leaving(b.Incarnation));
        long left = _log.State.BrokerMicros;

        _log.Install([a, b], a);

        Departure gone = Assert.Single(_log.State.Views.Roster.Departures);
        Assert.Equal((b, true, left), (gone.Member.Key, gone.HasLeft, gone.BrokerMicros));
    }
}
