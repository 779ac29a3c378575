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
    private const long Second = 1_000_000;

    [Theory]
    [InlineData("*.fq", "noop", "a://one/x.fq", "", true)]
    [InlineData("*.fq", "noop", "a://one", "", true)]
    [InlineData("**/*.fq", "noop", "a://one/sub", "", true)]
    [InlineData("**/*.fq", "noop", "a://one/v1.x", "a://one/v1.x/x.fq", true)]
    [InlineData("**/*.fq", "noop", "a://one/x.txt", "", false)]
    [InlineData("*.fq", "noop", "a://one/sub", "a://one/sub/x.fq", false)]
    [InlineData("*.fq", "noop", "b://one/x.fq", "", false)]
    [InlineData("*.fq", "noop", "a://one-more/x.fq", "", false)]
    [InlineData("*", "transfer", "a://one/x.txt", "a://one/x.txt/x.txt", false)]
    [InlineData("*", "transfer", "a://one/sub", "", false)]
    [InlineData("**/*.fq", "transfer", "a://one/x.txt", "", true)]
    public async Task A_destination_may_close_a_circle_if_the_pattern_takes_its_files(
        string pattern, string plugin, string destination, string published, bool isCircle)
    {
        TriggerCircles.Firing[] firings = published.Length == 0 ? [] : [new(1, 2, [], [File(published, 0)])];

        TriggerCircles.Circle[] circles = await TriggerCircles.FindAsync(
            [Trigger("one", pattern, "a://two/x.bam"), Trigger("two", "*.bam", destination, plugin)],
            MemberView.None,
            _ => Task.FromResult(new TriggerCircles.History(firings, 3, false)));

        Assert.Equal(isCircle ? [false, false] : [], circles.Select(circle => circle.IsTurning));
    }

    [Theory]
    [InlineData(4, "published", 1, false, false)]
    [InlineData(5, "published", 1, false, true)]
    [InlineData(5, "published", 100, false, false)]
    [InlineData(5, "published", 100, true, true)]
    [InlineData(5, "running", 100, false, true)]
    [InlineData(9, "nothing", 1, true, false)]
    [InlineData(5, "unrelated", 1, false, false)]
    public async Task A_circle_turns_while_a_file_that_went_round_twice_goes_on(
        int campaigns, string last, int secondsAgo, bool isHeldBack, bool isTurning)
    {
        (string Name, TriggerCircles.Firing Firing)[] chain = Chain(campaigns, "one", "two");
        chain[^1].Firing = last switch
        {
            "running" => chain[^1].Firing with { EndedMicros = 0, Published = [] },
            "nothing" => chain[^1].Firing with { Published = [] },
            "unrelated" => chain[^1].Firing with { Inputs = [File("a://one/x.txt", -1)] },
            _ => chain[^1].Firing,
        };

        TriggerCircles.Circle[] circles = await TriggerCircles.FindAsync(
            [Trigger("one", "*", "a://two/x.txt"), Trigger("two", "*", "a://one/x.txt")],
            MemberView.None,
            trigger => Task.FromResult(
                HistoryOf(trigger, chain) with { NowMicros = secondsAgo * Second, IsHeldBack = isHeldBack }));

        Assert.Equal([isTurning, isTurning], circles.Select(circle => circle.IsTurning));
    }

    [Fact]
    public async Task A_long_circle_names_only_the_triggers_of_the_same_owner()
    {
        TriggerCircles.Circle[] circles = await FindAsync(
            Chain(7, "one", "secret", "three"),
            Trigger("before", "*", "a://one/x.txt"),
            Trigger("one", "*", "a://secret/x.txt"),
            Trigger("secret", "*", "a://three/x.txt") with { Owner = new CampaignOwner("bob", []) },
            Trigger("three", "*", "a://one/x.txt"),
            Trigger("alone", "*", "a://alone/x.txt"));

        Assert.Equal(["one", "secret", "three"], circles.Select(circle => circle.Trigger.Terms.Name));
        Assert.Equal(
            "trigger 'three' is in a circle that keeps turning: its files at 'a://one/x.txt' fire 'one', which feeds "
            + "another user's trigger, which feeds 'three'",
            circles[2].What);
    }

    [Fact]
    public async Task A_paused_trigger_stops_its_circle_for_now()
    {
        TriggerCircles.Circle[] circles = await FindAsync(
            Chain(5, "one", "two"),
            Trigger("one", "*", "a://two/x.txt"),
            Trigger("two", "*", "a://one/x.txt") with { IsPaused = true });

        Assert.Equal([false, false], circles.Select(circle => circle.IsTurning));
    }

    private static Task<TriggerCircles.Circle[]> FindAsync(
        (string Name, TriggerCircles.Firing Firing)[] chain, params TriggerRecord[] triggers) =>
        TriggerCircles.FindAsync(triggers, MemberView.None, trigger => Task.FromResult(HistoryOf(trigger, chain)));

    private static TriggerCircles.History HistoryOf(
        TriggerRecord trigger, (string Name, TriggerCircles.Firing Firing)[] chain) =>
        new([.. chain.Where(one => one.Name == trigger.Terms.Name).Select(one => one.Firing)], Second, false);

    // Each campaign publishes a new version into the folder of the next trigger.
    private static (string Name, TriggerCircles.Firing Firing)[] Chain(int campaigns, params string[] names) =>
    [
        .. from i in Enumerable.Range(0, campaigns)
           let name = names[i % names.Length]
           let published = File($"a://{names[(i + 1) % names.Length]}/x.txt", i + 1)
           select (name, new TriggerCircles.Firing(i, i + 1, [File($"a://{name}/x.txt", i)], [published])),
    ];

    private static DataRef.At File(string reference, int version) =>
        (DataRef.At)DataRef.Parse(reference) with { Digest = Digest.Of(BitConverter.GetBytes(version)) };

    private static TriggerRecord Trigger(
        string name, string pattern, string destination, string plugin = "noop") => new(
        TriggerSamples.Define(
            TriggerSamples.Folder with
            {
                Name = name,
                Folder = (DataRef.At)DataRef.Parse($"a://{name}"),
                Pattern = pattern,
            },
            TriggerSamples.Reader with { Plugin = plugin, Outputs = [DataRef.Parse(destination)] }),
        CampaignOwner.Local,
        0);
}
