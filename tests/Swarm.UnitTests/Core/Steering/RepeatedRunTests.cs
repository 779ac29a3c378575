using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Steering;

/// <summary>The log refuses a run that would repeat the single starts of an unfinished campaign of its name.</summary>
public sealed class RepeatedRunTests
{
    private static readonly ActivitySpec s_prepare = SteeringLog.Step("prepare");
    private static readonly ActivitySpec s_shot = SteeringLog.Step("shot") with { StartsOnce = true };
    private static readonly CampaignSettings s_open = new() { IsOpen = true };

    private readonly LogBuilder _log = new();

    [Fact]
    public void The_same_step_is_refused_even_after_an_edit_until_the_first_campaign_has_ended()
    {
        _log.Found("a");
        Assert.Null(Submit("first", s_shot));

        Assert.Contains("'swarm campaign watch first'", Submit("second", s_shot with { Arguments = ["edited"] }));
        Assert.Null(_log.State.Ledger.Find(CampaignId.Parse("second")));

        _log.Read("a", new LogEntry.CampaignCanceled(CampaignId.Parse("first"), ""));
        Assert.Null(Submit("second", s_shot));
    }

    [Fact]
    public void Other_steps_names_and_owners_and_the_campaigns_of_a_trigger_are_other_work()
    {
        _log.Found("a");
        CampaignSettings fired = new() { Metadata = new Dictionary<string, string> { ["trigger"] = "frames" } };
        Assert.Null(Submit("fired", s_shot, fired));
        Assert.Null(Submit("first", s_shot));

        Assert.Null(Submit("step", s_shot with { Name = "other" }));
        Assert.Null(Submit("name", s_shot, name: "other"));
        Assert.Null(Submit("owner", s_shot, owner: new CampaignOwner("ann", [])));
        Assert.Null(Submit("fired-again", s_shot, fired));
        Assert.Null(Submit("resumed", s_shot, new() { ResumeFrom = CampaignId.Parse("first") }));
    }

    [Fact]
    public void A_program_is_refused_before_its_first_step_and_one_that_has_begun_at_the_step()
    {
        _log.Found("a");
        Assert.Null(Submit("first", s_prepare, s_open));
        Assert.Null(Submit("second", s_prepare, s_open));
        Assert.Null(Append("first"));

        Assert.Contains("--id first", Append("second"));
        Assert.Contains("--id first", Submit("third", s_prepare, s_open));
    }

    [Fact]
    public void A_log_of_the_protocol_before_keeps_both_campaigns()
    {
        _log.Found("a", ProtocolVersion.RepeatedRuns - 1);

        Assert.Null(Submit("first", s_shot));
        Assert.Null(Submit("second", s_shot));
    }

    private string? Submit(
        string id,
        ActivitySpec step,
        CampaignSettings? settings = null,
        string name = "sample",
        CampaignOwner? owner = null)
    {
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), name, [step], [], settings ?? new());
        _log.Read("a", new LogEntry.CampaignSubmitted(graph, default) { Owner = owner ?? CampaignOwner.Local });
        return _log.LastResult.IgnoreReason;
    }

    private string? Append(string id)
    {
        CampaignAppend append = new(CampaignId.Parse(id), 1, Writer: 7) { Activities = [s_shot] };
        _log.Read("a", new LogEntry.CampaignAppended(append, default, 1));
        return _log.LastResult.IgnoreReason;
    }
}
