using Swarm.Core.Authorisation;
using Swarm.Core.Local.Runs;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Authorisation;

/// <summary>Which users may read and write which paths on agents.</summary>
public sealed class DataPermitTests
{
    private static readonly CampaignOwner s_ann = new("ann", []);

    [Fact]
    public void What_lies_at_an_agent_is_that_agents_to_give()
    {
        Member raw = Member("raw", new([new(["ann"]) { Data = ["open"] }]));
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc, raw], []);

        Assert.Null(WhyNot(view, hpc, s_ann, Reading("raw://open/a")));
        Assert.Contains(
            "'closed/a' on raw is in none of the folders",
            WhyNot(view, hpc, s_ann, Reading("raw://closed/a")),
            StringComparison.Ordinal);
        Assert.NotNull(WhyNot(view, hpc, new("bob", []), Reading("raw://open/a")));
        Assert.Null(WhyNot(view, hpc, new("bob", []), Reading("hpc://a")));
        Assert.NotNull(WhyNot(view, raw, s_ann, Reading("file:///etc/passwd")));
        Assert.NotNull(WhyNot(view, raw, s_ann, Reading("local:///etc/passwd")));
    }

    [Fact]
    public void Where_several_have_a_name_each_of_them_has_to_give_it()
    {
        Member open = Member("open", AllowPolicy.AllUsers, "store");
        Member shut = Member("shut", new([new(["bob"])]), "store");
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc, open, shut], []);

        Assert.Contains(
            "shut", WhyNot(view, hpc, s_ann, Reading("store://a")), StringComparison.Ordinal);
        Assert.NotNull(WhyNot(view, open, s_ann, Reading("store://a")));
        Assert.Null(WhyNot(view, hpc, new("bob", []), Reading("store://a")));
    }

    [Fact]
    public void Who_takes_the_name_of_another_does_not_speak_for_it()
    {
        Member raw = Member("raw", new([new(["ann"])]));
        Member generous = Member("a", AllowPolicy.AllUsers, "raw");
        Member mean = Member("b", new([]), "raw");
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc, raw, generous, mean], []);

        Assert.Null(WhyNot(view, hpc, s_ann, Reading("raw://x")));
        Assert.NotNull(WhyNot(view, hpc, new("bob", []), Reading("raw://x")));
    }

    [Theory]
    [InlineData("hpc://campaigns/anns/step/result", true)]
    [InlineData("hpc://campaigns/anns", true)]
    [InlineData("hpc://campaigns-of-old/bobs", true)]
    [InlineData("hpc://raw/campaigns/bobs", true)]
    [InlineData("hpc://campaigns/bobs/step/result", false)]
    [InlineData("hpc://raw/../campaigns//bobs", false)]
    [InlineData("hpc://campaigns/still-to-come/result", false)]
    [InlineData("hpc://campaigns", false)]
    public void The_folder_of_a_campaign_is_for_its_owner_and_for_operators(string reference, bool isForAnn)
    {
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc], []);

        foreach (ActivitySpec activity in (ActivitySpec[])[Reading(reference), Writing(reference)])
        {
            Assert.Equal(isForAnn, WhyNot(view, hpc, s_ann, activity) is null);
            Assert.Null(WhyNot(view, hpc, new("olga", [CampaignOwner.Operators]), activity));
        }
    }

    [Fact]
    public void Nothing_is_written_beside_the_folders_that_a_rule_names()
    {
        Member hpc = Member("hpc", new([new(["ann"]) { Data = ["results"] }]));
        MemberView view = MemberView.Of(1, [hpc], []);

        Assert.Null(WhyNot(view, hpc, s_ann, Writing("hpc://results/a")));
        Assert.Null(WhyNot(view, hpc, s_ann, Writing("@outputdir/a")));
        Assert.Contains(
            "'raw/a' on hpc is in none of the folders",
            WhyNot(view, hpc, s_ann, Writing("hpc://raw/a")),
            StringComparison.Ordinal);
    }

    [Fact]
    public void An_agent_that_is_in_no_view_gives_no_more_than_it_would_in_one()
    {
        Member raw = Member("raw", new([new(["ann"]) { Data = ["open"] }]));

        Assert.NotNull(WhyNot(MemberView.None, raw, s_ann, Reading("raw://closed/a")));
    }

    private static string? WhyNot(MemberView view, Member runner, CampaignOwner owner, ActivitySpec activity) =>
        new DataAuthorizer(view, id => id.Text switch { "anns" => s_ann, "bobs" => new("bob", []), _ => null })
            .GetRefusalReason(runner.Agent, runner.Capabilities, owner, activity);

    private static Member Member(string name, AllowPolicy allow, params string[] aliases) => new(
        new MemberKey(AgentId.Parse(name), new Incarnation(1)),
        Swarm.Simulation.StandInSignatures.KeyOf(AgentId.Parse(name)),
        $"{name}:1",
        new Capabilities(["noop"], [], aliases, new Resources(4000), 1000) { Allow = allow });

    private static ActivitySpec Reading(string reference) => new()
    {
        Name = "a",
        Plugin = "noop",
        Inputs = [new ActivityInput(DataRef.Parse(reference), "a")],
    };

    private static ActivitySpec Writing(string reference) =>
        new() { Name = "a", Plugin = "noop", Outputs = [DataRef.Parse(reference)] };
}
