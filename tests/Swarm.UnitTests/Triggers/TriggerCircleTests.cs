using Swarm.Agent.Triggers;
using Swarm.Core.Authorisation;
using Swarm.Core.State.Triggers;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Triggers;

/// <summary>Which triggers are reported as feeding each other, and what their owners learn.</summary>
public sealed class TriggerCircleTests
{
    [Theory]
    [InlineData("*.fq", "a://one/x.fq", "", true)]
    [InlineData("*.fq", "a://one", "", false)]
    [InlineData("*.fq", "a://one", "a://one/x.fq", true)]
    [InlineData("*.fq", "a://one", "a://one/x.txt", false)]
    [InlineData("*.fq", "a://one", "a://one/", true)]
    [InlineData("**/*.fq", "a://one/sub", "", false)]
    [InlineData("**/*.fq", "a://one/v1.x", "a://one/v1.x/x.fq", true)]
    [InlineData("**/*.fq", "a://one/x.txt", "", null)]
    [InlineData("*.fq", "a://one/sub", "a://one/sub/x.fq", null)]
    [InlineData("*.fq", "b://one/x.fq", "", null)]
    [InlineData("*.fq", "a://one-more/x.fq", "", null)]
    public async Task A_destination_closes_a_circle_if_the_pattern_takes_its_files(
        string pattern, string destination, string published, bool? isCertain)
    {
        TriggerCircles.Circle[] circles = await FindAsync(
            published, Trigger("one", pattern, "a://two/x.bam"), Trigger("two", "*.bam", destination));

        Assert.Equal(isCertain is { } both ? [both, both] : [], circles.Select(circle => circle.IsCertain));
    }

    [Fact]
    public async Task A_long_circle_names_only_the_triggers_of_the_same_owner()
    {
        TriggerCircles.Circle[] circles = await FindAsync(
            "",
            Trigger("before", "*", "a://one/x.txt"),
            Trigger("one", "*", "a://secret/x.txt"),
            Trigger("secret", "*", "a://three/x.txt") with { Owner = new CampaignOwner("bob", []) },
            Trigger("three", "*", "a://one/x.txt"),
            Trigger("alone", "*", "a://alone/x.txt"));

        Assert.Equal(["one", "secret", "three"], circles.Select(circle => circle.Trigger.Terms.Name));
        Assert.Equal(
            "trigger 'three' is in a circle that never ends: its files at 'a://one/x.txt' fire 'one', which feeds "
            + "another user's trigger, which feeds 'three'",
            circles[2].What);
    }

    [Fact]
    public async Task A_paused_trigger_stops_its_circle_for_now()
    {
        TriggerCircles.Circle[] circles = await FindAsync(
            "", Trigger("one", "*", "a://two/x.txt"), Trigger("two", "*", "a://one/x.txt") with { IsPaused = true });

        Assert.Equal([false, false], circles.Select(circle => circle.IsCertain));
    }

    private static Task<TriggerCircles.Circle[]> FindAsync(string published, params TriggerRecord[] triggers) =>
        TriggerCircles.FindAsync(triggers, MemberView.None, _ => Task.FromResult<DataRef.At[]>(
            published.Length == 0 ? [] : [new(new Placement("a"), published["a://".Length..], false)]));

    private static TriggerRecord Trigger(string name, string pattern, string destination) => new(
        TriggerSamples.Define(
            TriggerSamples.Folder with
            {
                Name = name,
                Folder = (DataRef.At)DataRef.Parse($"a://{name}"),
                Pattern = pattern,
            },
            TriggerSamples.Reader with { Outputs = [DataRef.Parse(destination)] }),
        CampaignOwner.Local,
        0);
}
