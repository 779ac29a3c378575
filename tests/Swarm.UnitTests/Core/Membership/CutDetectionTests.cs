using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>
/// A single view change removes all failed members. It waits a bounded time for members that several observers suspect.
/// </summary>
public sealed class CutDetectionTests
{
    private const int Several = 4;

    private static readonly MemberView s_view = ObserverRingsTests.ViewOf(200);
    private static readonly ObserverRings s_rings = new(s_view);

    // No subject observes another, because reports of a suspected observer do not count.
    private static readonly Member[] s_subjects = FindIndependent(4);

    private readonly FailureDetector _detector = new(new CoreSettings
    {
        Capabilities = s_view.Members[0].Capabilities,
        PublicKey = FakeSignatures.KeyOf(s_view.Members[0].Agent),
        Endpoint = "a:1",
    });

    public CutDetectionTests() => _detector.Watch(s_view.Members.Skip(1), s_view, s_view.Members[0].Key, At(0));

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_member_with_several_suspicions_is_awaited_and_removed_with_the_others(int blockers)
    {
        Member[] blocking = s_subjects[1..(blockers + 1)];
        Report(member => member == s_subjects[0] ? int.MaxValue : blocking.Contains(member) ? Several : 0, At(10));

        Assert.True(_detector.IsLost(s_subjects[0].Agent, At(10)));
        Assert.All(blocking, member => Assert.False(_detector.IsLost(member.Agent, At(10))));
        Assert.True(_detector.IsUnsettled(At(10)));

        Report(member => member == s_subjects[0] || blocking.Contains(member) ? int.MaxValue : 0, At(12));

        Assert.All(blocking, member => Assert.True(_detector.IsLost(member.Agent, At(12))));
        Assert.False(_detector.IsUnsettled(At(12)));
    }

    [Fact]
    public void A_suspected_member_that_responds_delays_the_cut_only_briefly()
    {
        Report(member => member == s_subjects[0] ? int.MaxValue : member == s_subjects[1] ? Several : 0, At(10));
        _detector.OnMessage(s_subjects[1].Key, At(11));
        Assert.True(_detector.IsUnsettled(At(11)));

        Assert.False(_detector.IsUnsettled(At(15)));
        Assert.True(_detector.IsLost(s_subjects[0].Agent, At(15)));
        Assert.False(_detector.IsLost(s_subjects[1].Agent, At(15)));
    }

    private void Report(Func<Member, int> observers, Instant now)
    {
        foreach (Member observer in s_view.Members)
        {
            AgentId[] silent =
            [
                .. s_subjects.Where(member => s_rings.ObserversOf(member.Agent).Take(observers(member))
                    .Contains(observer.Agent)).Select(member => member.Agent),
            ];
            if (silent.Length > 0)
            {
                _detector.OnSuspected(observer.Key, new PeerMessage.Suspected(s_view.Epoch, silent), now);
            }
        }
    }

    private static Member[] FindIndependent(int count)
    {
        List<Member> apart = [];
        foreach (Member member in s_view.Members.Skip(1))
        {
            if (apart.Count < count && !apart.Exists(other => Observes(member, other) || Observes(other, member)))
            {
                apart.Add(member);
            }
        }

        return [.. apart];
    }

    private static bool Observes(Member observer, Member subject) =>
        s_rings.ObserversOf(subject.Agent).Contains(observer.Agent);

    private static Instant At(int tenths) => new(tenths * 100_000L);
}
