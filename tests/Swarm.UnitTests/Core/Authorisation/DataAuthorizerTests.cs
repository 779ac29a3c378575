using Swarm.Core.Authorisation;
using Swarm.Core.Local.Runs;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Authorisation;

/// <summary>Which users may read and write which paths on agents.</summary>
public sealed class DataAuthorizerTests
{
    private static readonly CampaignOwner s_ann = new("ann", []);

    [Fact]
    public void The_agent_that_stores_a_path_decides_access_to_it()
    {
        Member raw = Member("raw", new([new(["ann"]) { Data = ["open"] }]));
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc, raw], []);

        Assert.Null(RefusalReason(view, hpc, s_ann, Reading("raw://open/a")));
        Assert.Contains(
            "'closed/a' on raw is in none of the folders",
            RefusalReason(view, hpc, s_ann, Reading("raw://closed/a")),
            StringComparison.Ordinal);
        Assert.NotNull(RefusalReason(view, hpc, new("bob", []), Reading("raw://open/a")));
        Assert.Null(RefusalReason(view, hpc, new("bob", []), Reading("hpc://a")));
        Assert.NotNull(RefusalReason(view, raw, s_ann, Reading("file:///etc/passwd")));
        Assert.NotNull(RefusalReason(view, raw, s_ann, Reading("local:///etc/passwd")));
    }

    [Fact]
    public void Every_agent_that_shares_an_alias_must_allow_the_access()
    {
        Member open = Member("open", AllowPolicy.AllUsers, "store");
        Member shut = Member("shut", new([new(["bob"])]), "store");
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc, open, shut], []);

        Assert.Contains(
            "shut", RefusalReason(view, hpc, s_ann, Reading("store://a")), StringComparison.Ordinal);
        Assert.NotNull(RefusalReason(view, open, s_ann, Reading("store://a")));
        Assert.Null(RefusalReason(view, hpc, new("bob", []), Reading("store://a")));
    }

    [Fact]
    public void An_alias_cannot_override_the_rules_of_the_agent_with_that_name()
    {
        Member raw = Member("raw", new([new(["ann"])]));
        Member permissive = Member("a", AllowPolicy.AllUsers, "raw");
        Member restrictive = Member("b", new([]), "raw");
        Member hpc = Member("hpc", AllowPolicy.AllUsers);
        MemberView view = MemberView.Of(1, [hpc, raw, permissive, restrictive], []);

        Assert.Null(RefusalReason(view, hpc, s_ann, Reading("raw://x")));
        Assert.NotNull(RefusalReason(view, hpc, new("bob", []), Reading("raw://x")));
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
            Assert.Equal(isForAnn, RefusalReason(view, hpc, s_ann, activity) is null);
            Assert.Null(RefusalReason(view, hpc, new("olga", [CampaignOwner.Operators]), activity));
        }
    }

    [Fact]
    public void Writes_outside_the_allowed_folders_are_refused()
    {
        Member hpc = Member("hpc", new([new(["ann"]) { Data = ["results"] }]));
        MemberView view = MemberView.Of(1, [hpc], []);

        Assert.Null(RefusalReason(view, hpc, s_ann, Writing("hpc://results/a")));
        Assert.Null(RefusalReason(view, hpc, s_ann, Writing("@outputdir/a")));
        Assert.Contains(
            "'raw/a' on hpc is in none of the folders",
            RefusalReason(view, hpc, s_ann, Writing("hpc://raw/a")),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_rules_apply_to_an_agent_outside_any_view()
    {
        Member raw = Member("raw", new([new(["ann"]) { Data = ["open"] }]));

        Assert.NotNull(RefusalReason(MemberView.None, raw, s_ann, Reading("raw://closed/a")));
    }

    private static string? RefusalReason(MemberView view, Member runner, CampaignOwner owner, ActivitySpec activity) =>
        new DataAuthorizer(view, id => id.Text switch { "anns" => s_ann, "bobs" => new("bob", []), _ => null })
            .GetRefusalReason(runner.Agent, runner.Capabilities, owner, activity);

    private static Member Member(string name, AllowPolicy allow, params string[] aliases) => new(
        new MemberKey(AgentId.Parse(name), new Incarnation(1)),
        Swarm.Simulation.FakeSignatures.KeyOf(AgentId.Parse(name)),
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
