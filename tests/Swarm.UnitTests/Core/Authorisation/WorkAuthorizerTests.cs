using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Authorisation;

/// <summary>The core enforces the agent's allow rules before it bids and before it runs.</summary>
public sealed class WorkAuthorizerTests
{
    private const long Second = 1_000_000;

    private static readonly CampaignOwner s_ann = new("ann", []);

    [Fact]
    public void Allowed_work_runs_and_refused_work_gets_a_reason()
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
    public void Refused_work_does_not_block_later_work(string owner, string? verificationError)
    {
        SoloSwarm solo = new(allow: new([new(["ann"])]));

        solo.Submit(
            new CampaignOwner(owner, []) { VerificationError = verificationError }, "theirs", activities: 5_000);
        solo.Submit(s_ann, "mine");
        solo.Pass(10 * Second);

        Assert.Equal(["mine"], solo.Runs.Select(run => run.Activity.Campaign.Text));
    }

    [Fact]
    public void Assigned_work_that_is_not_allowed_is_released()
    {
        SoloSwarm solo = new(allow: new([new(["ann"])]));

        solo.Submit(new("bob", []), "theirs");
        solo.Assign(new ActivityId(CampaignId.Parse("theirs"), 0));
        solo.Pass(Second);

        Assert.Empty(solo.Runs);
        LogEntry.Finished finished = Assert.Single(solo.Log.Select(entry => entry.Event).OfType<LogEntry.Finished>());
        ActivityOutcome.Released released = Assert.IsType<ActivityOutcome.Released>(finished.Runs[0].Outcome);
        Assert.Equal(ErrorCode.NotAllowed, released.Code);
        Assert.Contains("names neither user bob", released.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_owner_at_the_storage_quota_gets_no_more_runs()
    {
        SoloSwarm solo = new(allow: new([new(["ann"]) { KeptBytes = 10 }, new(["bob"])]));
        solo.Submit(s_ann, "first");
        solo.End(solo.Runs[0], new OutputManifest(Digest.Of([1]), 1, 10, [new("x", 10, Digest.Of([2]), false)]));

        solo.Submit(s_ann, "second");
        solo.Submit(new("bob", []), "others");
        solo.Pass(10 * Second);

        Assert.Equal(["first", "others"], solo.Runs.Select(run => run.Activity.Campaign.Text));
        Assert.Contains("it stores 10 bytes of user ann's outputs", RefusalOf(solo, "second"), StringComparison.Ordinal);
    }

    [Fact]
    public void Activities_that_differ_only_in_output_path_are_authorized_separately()
    {
        SoloSwarm solo = new(allow: new([new([AllowRule.AnyUser]) { Data = ["results"] }]), offers: new(4000));

        solo.Submit([Writing("solo://results/a"), Writing("solo://raw/b"), Writing("solo://results/c")]);
        solo.Pass(10 * Second);

        Assert.Equal([0, 2], solo.Runs.Select(run => run.Activity.Index).Order());
        Assert.Empty(solo.Log.Select(entry => entry.Event).OfType<LogEntry.Finished>());

        static ActivitySpec Writing(string output) =>
            new() { Name = RefPath.BaseName(output), Plugin = "noop", Outputs = [DataRef.Parse(output)] };
    }

    private static string RefusalOf(SoloSwarm solo, string campaign)
    {
        CampaignQueries found = solo.Core.Queries.Find(CampaignId.Parse(campaign))!;
        return Assert.Single(
            solo.Core.Queries.EstimateCandidates(
            found.Graph, 0, found.Owner, AgentId.Parse("solo"), solo.Now)).Refusal;
    }
}
