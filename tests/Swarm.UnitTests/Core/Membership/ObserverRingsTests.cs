using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Observer assignment: all members in a small swarm, about ten per member in a large one.</summary>
public sealed class ObserverRingsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(ObserverRings.MaxMeshSize)]
    public void A_small_swarm_is_a_full_mesh(int members)
    {
        MemberView view = ViewOf(members);
        ObserverRings rings = new(view);

        Assert.True(rings.IsMesh);
        Assert.All(view.Members, member => Assert.Equal(members - 1, rings.ObserversOf(member.Agent).Count));
        Assert.All(view.Members, member => Assert.DoesNotContain(member.Agent, rings.SubjectsOf(member.Agent)));
    }

    [Theory]
    [InlineData(17)]
    [InlineData(100)]
    [InlineData(500)]
    public void In_a_large_swarm_each_member_has_a_few_observers_that_list_it_as_a_subject(int members)
    {
        MemberView view = ViewOf(members);
        ObserverRings rings = new(view);

        foreach (Member member in view.Members)
        {
            IReadOnlySet<AgentId> observers = rings.ObserversOf(member.Agent);
            Assert.InRange(observers.Count, 5, 10);
            Assert.DoesNotContain(member.Agent, observers);
            Assert.All(observers, observer => Assert.Contains(member.Agent, rings.SubjectsOf(observer)));
        }

        Assert.InRange(view.Members.Average(member => rings.SubjectsOf(member.Agent).Count), 7, 10);
    }

    [Fact]
    public void Adding_a_member_changes_few_observers()
    {
        ObserverRings before = new(ViewOf(200));
        ObserverRings after = new(ViewOf(201));

        int changed = ViewOf(200).Members.Count(member =>
            !before.ObserversOf(member.Agent).SetEquals(after.ObserversOf(member.Agent)));

        Assert.InRange(changed, 1, 10);
    }

    internal static MemberView ViewOf(int members) => MemberView.Of(
        1,
        Enumerable.Range(0, members).Select(i =>
        {
            AgentId agent = AgentId.Parse($"agent-{i}");
            return new Member(
                new MemberKey(agent, new Incarnation(1)),
                FakeSignatures.KeyOf(agent),
                $"{agent}:1",
                new Capabilities(["noop"], [], [], Resources.OneCore, 1000));
        }),
        []);
}
