using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Failure detection in a large swarm, including mass failures that take out most observers.</summary>
public sealed class FailureDetectorTests
{
    private const int Members = 30;
    private const long HalfSecond = 500_000;

    private static readonly MemberView s_view = ObserverRingsTests.ViewOf(Members);
    private static readonly ObserverRings s_rings = new(s_view);

    private readonly CoreSettings _settings = new()
    {
        Capabilities = s_view.Members[0].Capabilities,
        PublicKey = FakeSignatures.KeyOf(s_view.Members[0].Agent),
        Endpoint = "a:1",
    };

    [Fact]
    public void Every_failed_member_with_a_live_observer_is_detected()
    {
        for (ulong seed = 1; seed <= 200; seed++)
        {
            Rng rng = new(seed);
            AgentId[] others = [.. s_view.Members.Skip(1).Select(member => member.Agent).OrderBy(_ => rng.Next())];
            HashSet<AgentId> dead = [.. others.Take(10 + (int)rng.Below(11))];
            FailureDetector detector = After(dead, suspected: []);

            Assert.All(dead.Where(agent => !s_rings.ObserversOf(agent).IsSubsetOf(dead)), agent =>
                Assert.True(detector.IsLost(agent, At(12)), $"seed {seed}: {agent} is not missed"));
            Assert.All(others.Except(dead), agent => Assert.False(detector.IsLost(agent, At(12))));
        }
    }

    [Fact]
    public void A_responsive_member_with_few_suspicions_is_not_lost()
    {
        AgentId suspected = s_view.Members[5].Agent;

        FailureDetector detector = After([], [suspected]);

        Assert.False(detector.IsLost(suspected, At(12)));
        Assert.False(detector.IsUnsettled(At(12)));
    }

    [Fact]
    public void Three_reports_make_a_member_suspected_but_not_lost()
    {
        FailureDetector detector = new(_settings);
        detector.Watch(s_view.Members.Skip(1), s_view, s_view.Members[0].Key, At(0));
        AgentId subject = s_view.Members[5].Agent;
        foreach (AgentId observer in s_rings.ObserversOf(subject).Take(3))
        {
            Assert.False(detector.IsSuspected(subject, At(0)));
            detector.OnSuspected(s_view.Find(observer)!.Key, new PeerMessage.Suspected(1, [subject]), At(0));
        }

        Assert.True(detector.IsSuspected(subject, At(0)));
        Assert.False(detector.IsLost(subject, At(0)));
    }

    // Each of four members received only every tenth heartbeat until the network recovered, and all have been silent
    // since.
    [Fact]
    public void Inbound_loss_is_cleared_when_all_members_are_silent()
    {
        MemberView four = ObserverRingsTests.ViewOf(4);
        FailureDetector detector = new(_settings);
        detector.Watch(four.Members.Skip(1), four, four.Members[0].Key, At(0));
        for (int beat = 0; beat <= 40; beat++)
        {
            detector.OnInput(At(beat));
            foreach (Member member in four.Members.Skip(beat % 10 == 0 ? 1 : 4))
            {
                detector.OnHeartbeat(member.Key, beat + 1, At(beat));
            }
        }

        Assert.True(detector.HasInboundLoss);
        for (int beat = 41; beat <= 61; beat++)
        {
            detector.OnInput(At(beat));
        }

        Assert.False(detector.HasInboundLoss);
    }

    // The log arrives over the same lossy path: in the lab, the view came 85 s late.
    [Theory]
    [InlineData(5, true)]
    [InlineData(1, false)]
    public void A_joiner_detects_inbound_loss_before_it_reads_the_view_that_admits_it(
        int receivesEvery, bool hasInboundLoss)
    {
        MemberKey self = s_view.Members[0].Key;
        MemberView before = new(s_view.Epoch, [.. s_view.Members.Skip(1)], [], s_view.BucketBits);
        FailureDetector detector = new(_settings);
        detector.Watch(before.Members, before, self, At(0));
        for (int beat = 0; beat <= 25; beat++)
        {
            detector.OnInput(At(beat));
            foreach (AgentId subject in s_rings.SubjectsOf(self.Agent).Where(_ => beat % receivesEvery == 0))
            {
                detector.OnHeartbeat(s_view.Find(subject)!.Key, beat + 1, At(beat));
            }
        }

        Assert.Equal(hasInboundLoss, detector.HasInboundLoss);
    }

    // Simulates six seconds in which live observers report the failed members, two observers also report some live
    // ones, and those respond.
    private FailureDetector After(HashSet<AgentId> dead, HashSet<AgentId> suspected)
    {
        MemberKey self = s_view.Members[0].Key;
        FailureDetector detector = new(_settings);
        detector.Watch(s_view.Members.Skip(1), s_view, self, At(0));
        for (int beat = 0; beat <= 12; beat++)
        {
            detector.OnInput(At(beat));
            foreach (Member member in s_view.Members.Where(member => !dead.Contains(member.Agent)))
            {
                AgentId[] silent =
                [
                    .. dead.Where(agent => s_rings.ObserversOf(agent).Contains(member.Agent)),
                    .. suspected.Where(agent => s_rings.ObserversOf(agent).Take(2).Contains(member.Agent)),
                ];
                if (silent.Length > 0 || suspected.Contains(member.Agent))
                {
                    detector.OnMessage(member.Key, At(beat));
                    detector.OnSuspected(member.Key, new PeerMessage.Suspected(s_view.Epoch, silent), At(beat));
                }
            }
        }

        return detector;
    }

    private static Instant At(int beats) => new(beats * HalfSecond);
}
