using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Authorisation;

/// <summary>The core enforces the agent's allow rules before it bids and before it runs.</summary>
public sealed class WorkPermitTests
{
    private const long Second = 1_000_000;

    private static readonly CampaignOwner s_ann = new("ann", []);

    [Fact]
    public void It_runs_what_its_allow_gives_and_says_why_not_what_it_does_not()
    {
        SoloSwarm solo = new(allow: new([new(["ann"])]));

        solo.Submit(s_ann, "mine");
        solo.Submit(new("bob", []), "theirs");
        solo.Submit(CampaignOwner.Anonymous with { VerificationError = "nobody signed the campaign" }, "nobodys");
        solo.Submit(s_ann with { VerificationError = "the certificate was revoked" }, "doubted");
        solo.Pass(10 * Second);

        Assert.Equal(["mine"], solo.Runs.Select(run => run.Activity.Campaign.Text));
        Assert.Contains("names neither user bob", RefusalOf(solo, "theirs"), StringComparison.Ordinal);
        Assert.Contains("nobody signed the campaign", RefusalOf(solo, "nobodys"), StringComparison.Ordinal);
        Assert.Contains("the certificate was revoked", RefusalOf(solo, "doubted"), StringComparison.Ordinal);
        Assert.Contains(
            "no current member can run it: solo: the 'allow' of solo names neither user bob",
            solo.Core.Queries.Explain(CampaignId.Parse("theirs"), 0, default)[0],
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bob", null)]
    [InlineData("ann", "the certificate was revoked")]
    public void What_it_refuses_does_not_keep_it_from_what_comes_after(string owner, string? doubt)
    {
        SoloSwarm solo = new(allow: new([new(["ann"])]));

        solo.Submit(new CampaignOwner(owner, []) { VerificationError = doubt }, "theirs", activities: 5_000);
        solo.Submit(s_ann, "mine");
        solo.Pass(10 * Second);

        Assert.Equal(["mine"], solo.Runs.Select(run => run.Activity.Campaign.Text));
    }

    [Fact]
    public void What_it_was_given_and_may_not_run_it_hands_back()
    {
        SoloSwarm solo = new(allow: new([new(["ann"])]));

        solo.Submit(new("bob", []), "theirs");
        solo.Assign(new ActivityId(CampaignId.Parse("theirs"), 0));
        solo.Pass(Second);

        Assert.Empty(solo.Runs);
        LogEntry.Finished told = Assert.Single(solo.Log.Select(entry => entry.Event).OfType<LogEntry.Finished>());
        ActivityOutcome.Released back = Assert.IsType<ActivityOutcome.Released>(told.Runs[0].Outcome);
        Assert.Equal(ErrorCode.NotAllowed, back.Code);
        Assert.Contains("names neither user bob", back.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void It_takes_no_more_once_it_keeps_as_much_of_an_owners_outputs_as_it_may()
    {
        SoloSwarm solo = new(allow: new([new(["ann"]) { KeptBytes = 10 }, new(["bob"])]));
        solo.Submit(s_ann, "first");
        solo.End(solo.Runs[0], new OutputManifest(Digest.Of([1]), 1, 10, [new("x", 10, Digest.Of([2]), false)]));

        solo.Submit(s_ann, "second");
        solo.Submit(new("bob", []), "others");
        solo.Pass(10 * Second);

        Assert.Equal(["first", "others"], solo.Runs.Select(run => run.Activity.Campaign.Text));
        Assert.Contains("it keeps 10 bytes of user ann's outputs", RefusalOf(solo, "second"), StringComparison.Ordinal);
    }

    [Fact]
    public void Of_activities_that_are_alike_but_for_where_they_write_it_bids_for_those_it_may_run()
    {
        SoloSwarm solo = new(allow: new([new([AllowRule.AnyUser]) { Data = ["results"] }]), offers: new(4000));

        solo.Submit([Writing("solo://results/a"), Writing("solo://raw/b"), Writing("solo://results/c")]);
        solo.Pass(10 * Second);

        Assert.Equal([0, 2], solo.Runs.Select(run => run.Activity.Index).Order());
        Assert.Empty(solo.Log.Select(entry => entry.Event).OfType<LogEntry.Finished>());

        static ActivitySpec Writing(string output) =>
            new() { Name = RefPath.BaseName(output), Plugin = "noop", Outputs = [DataRef.Parse(output)] };
    }

    [Fact]
    public void No_pilot_is_wanted_for_what_it_would_not_read()
    {
        SoloSwarm solo = new();
        Capabilities pilot = solo.Settings.Capabilities with { Plugins = ["shell"] };

        solo.Submit(Reading("solo://raw/a"), Reading("solo://campaigns/theirs/b"));

        Assert.Equal(1000, solo.Core.Queries.GetDemandMilliCores(pilot, 10_000));

        static ActivitySpec Reading(string input) => new()
        {
            Name = RefPath.BaseName(input),
            Plugin = "shell",
            Inputs = [new ActivityInput(DataRef.Parse(input), "in")],
        };
    }

    private static string RefusalOf(SoloSwarm solo, string campaign)
    {
        CampaignQueries found = solo.Core.Queries.Find(CampaignId.Parse(campaign))!;
        return Assert.Single(
            solo.Core.Queries.EstimateCandidates(
            found.Graph, 0, found.Owner, AgentId.Parse("solo"), solo.Now)).Refusal;
    }
}
