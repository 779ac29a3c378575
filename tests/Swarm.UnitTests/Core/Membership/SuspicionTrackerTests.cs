using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>When observers' reports make a member of a large swarm count as lost, and when they do not.</summary>
public sealed class SuspicionTrackerTests
{
    private const int Members = 40;

    private static readonly MemberView s_view = ObserverRingsTests.ViewOf(Members);
    private static readonly ObserverRings s_rings = new(s_view);
    private static readonly AgentId s_subject = s_view.Members[3].Agent;

    private readonly CoreSettings _settings = new()
    {
        Capabilities = s_view.Members[0].Capabilities,
        PublicKey = FakeSignatures.KeyOf(s_view.Members[0].Agent),
        Endpoint = "a:1",
    };

    [Fact]
    public void A_member_is_lost_when_seven_of_ten_observers_report_it()
    {
        AgentId[] observers = [.. s_rings.ObserversOf(s_subject)];
        int high = (observers.Length * 7 + 9) / 10;
        SuspicionTracker suspicions = New();

        for (int i = 0; i < observers.Length; i++)
        {
            Assert.Equal(i >= high, suspicions.IsLost(s_subject, At(1)));
            Assert.Equal(i is not 0 && i < high ? [(s_subject, At(1), i >= 3)] : [], suspicions.Unconfirmed(At(1)));
            suspicions.OnReport(observers[i], [s_subject], At(1));
        }

        Assert.True(suspicions.IsLost(s_subject, At(1)));
    }

    [Fact]
    public void Reports_from_non_observers_are_ignored()
    {
        SuspicionTracker suspicions = New();

        foreach (Member other in s_view.Members.Where(one => !s_rings.ObserversOf(s_subject).Contains(one.Agent)))
        {
            suspicions.OnReport(other.Agent, [s_subject], At(1));
        }

        Assert.False(suspicions.IsLost(s_subject, At(1)));
    }

    [Fact]
    public void An_observer_can_withdraw_its_report()
    {
        SuspicionTracker suspicions = New();
        AgentId[] observers = [.. s_rings.ObserversOf(s_subject)];
        Report(suspicions, observers, At(1));

        foreach (AgentId observer in observers.Take(5))
        {
            suspicions.OnReport(observer, [], At(2));
        }

        Assert.False(suspicions.IsLost(s_subject, At(2)));
    }

    [Fact]
    public void Reports_expire_unless_repeated()
    {
        SuspicionTracker suspicions = New();
        Report(suspicions, s_rings.ObserversOf(s_subject), At(1));

        Assert.True(suspicions.IsLost(s_subject, At(2)));
        Assert.False(suspicions.IsLost(s_subject, At(60)));
    }

    // Timeouts are shorter for all members while any member is suspected.
    [Fact]
    public void An_expired_report_does_not_shorten_timeouts()
    {
        SuspicionTracker suspicions = New();
        Report(suspicions, s_rings.ObserversOf(s_subject).Take(1), At(1));

        Assert.False(suspicions.IsQuiet(At(2)));
        Assert.True(suspicions.IsQuiet(At(60)));
    }

    [Fact]
    public void Observers_that_are_lost_themselves_count_as_if_they_had_reported()
    {
        SuspicionTracker suspicions = New();
        AgentId[] observers = [.. s_rings.ObserversOf(s_subject)];
        Report(suspicions, observers.Take(4), At(1));
        Assert.False(suspicions.IsLost(s_subject, At(1)));

        AgentId[] dead = [.. observers.Skip(4)];
        foreach (AgentId observer in s_view.Members.Select(member => member.Agent).Except(dead))
        {
            suspicions.OnReport(observer, observers.Contains(observer) ? [s_subject, .. dead] : dead, At(1));
        }

        Assert.True(suspicions.IsLost(s_subject, At(1)));
    }

    [Fact]
    public void A_suspected_member_sends_a_report_even_if_it_is_empty()
    {
        SuspicionTracker suspicions = New();
        Outbox outbox = new();
        suspicions.SendReport(s_view, s_view.Members[0].Key, _ => false, At(1), outbox);
        Assert.Empty(outbox.Effects);

        AgentId self = s_view.Members[0].Agent;
        suspicions.OnReport(s_rings.ObserversOf(self).First(), [self], At(1));
        suspicions.SendReport(s_view, s_view.Members[0].Key, _ => false, At(1), outbox);

        Assert.Equal(Members - 1, outbox.Effects.Count);
    }

    private SuspicionTracker New()
    {
        SuspicionTracker suspicions = new(_settings);
        suspicions.Reset(s_view, s_view.Members[0].Key);
        return suspicions;
    }

    private static void Report(SuspicionTracker suspicions, IEnumerable<AgentId> observers, Instant now)
    {
        foreach (AgentId observer in observers)
        {
            suspicions.OnReport(observer, [s_subject], now);
        }
    }

    private static Instant At(int seconds) => new(seconds * 1_000_000L);
}
