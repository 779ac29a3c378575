using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>A result is reported only when its files are published, and a rejected one is taken back.</summary>
public sealed class PublishingTests : IAsyncLifetime
{
    private const UnixFileMode Private = UnixFileMode.UserRead;

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public PublishingTests() => _site = _net.Add("alpha");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task A_taken_destination_fails_the_attempt_and_changes_nothing_until_the_next_one()
    {
        _site.Write("shelf/a", "old");
        _site.Write("shelf/b/inside", "");
        CampaignGraph graph = Orders.Graph([], Shelving("make", "echo 1 > a; echo 2 > b"));

        ActivityOutcome.Failed failed = await _site.Fail(Orders.Of(graph, "make"));

        Assert.Contains("shelf/b' is a folder; remove it", failed.Message, StringComparison.Ordinal);
        Assert.False(failed.Code.IsInfrastructure());
        Assert.Equal(["a=old", "b/inside="], Shelf());

        Directory.Delete(Path.Combine(_site.Root, "shelf/b"), recursive: true);
        await _site.Succeed(Orders.Of(graph, "make", attempt: 2));
        Assert.Equal([$".swarm-old/{graph.Id}/a=old", "a=1", "b=2"], Shelf());
    }

    [Fact]
    public async Task A_link_out_of_the_root_fails_the_attempt_before_its_program_runs()
    {
        string outside = Path.GetDirectoryName(_site.WriteOutside("disk/other", ""))!;
        Directory.CreateSymbolicLink(Path.Combine(_site.Root, "shelf"), outside);

        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Shelving("make", $"touch a {outside}/ran")));

        Assert.Contains("a link leads out of the agent's root", failed.Message, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(outside));
    }

    [Fact]
    public async Task An_agent_without_the_mover_for_an_output_passes_the_activity_on_before_its_program_runs()
    {
        ActivityOutcome.Failed failed =
            await _site.Fail(Orders.Single(Orders.Sh("make", $"touch a {_site.Root}/ran", "s3://bucket/a")));

        Assert.True(failed.Code.IsInfrastructure());
        Assert.Contains("configure movers.s3", failed.Message, StringComparison.Ordinal);
        Assert.False(_site.Has("ran"));
    }

    [Fact]
    public async Task A_rejected_result_restores_the_files_that_it_replaced()
    {
        _site.Write("shelf/a", "old");
        RunOrder order = Orders.Single(Shelving("make", "echo 1 > a; mkdir d; echo 2 > d/b"));
        await _site.Start(order);
        Assert.Equal([$".swarm-old/{order.Activity.Campaign}/a=old", "a=1", "d/b=2"], Shelf());

        await RejectAsync(order);

        Assert.Equal(["a=old"], Shelf());
        Assert.False(_site.Has("shelf/d") || _site.Has("shelf/.swarm-old"));
    }

    [Fact]
    public async Task Only_a_file_that_is_as_a_campaign_published_it_is_replaced()
    {
        await _site.Succeed(Orders.Single(Shelving("make", "echo 1 > a; echo 2 > edited")));
        File.SetUnixFileMode(Path.Combine(_site.Root, "shelf/edited"), Private | UnixFileMode.UserWrite);
        _site.Write("shelf/edited", "3\n");
        _site.Write("shelf/own", "by hand");
        File.CreateSymbolicLink(Path.Combine(_site.Root, "shelf/link"), _site.WriteOutside("target", "linked"));
        RunOrder order = Orders.Single(Shelving("make", "echo new | tee a edited own link"));

        ActivityOutcome outcome = await _site.Start(order);
        _site.Runner.Publish(order.Activity, order.Attempt);
        await _site.WaitUntilIdleAsync();

        string old = $".swarm-old/{order.Activity.Campaign}";
        Assert.Equal(
            [
                $"{old}/edited=3", $"{old}/link=linked", $"{old}/own=by hand", "a=new", "edited=new", "link=new",
                "own=new",
            ],
            Shelf());
        Assert.Contains($"shelf/{old}/own'", Assert.IsType<ActivityOutcome.Succeeded>(outcome).Warning);
    }

    [Fact]
    public async Task An_edited_output_in_the_campaigns_folder_is_kept_when_it_is_made_again()
    {
        CampaignGraph graph = Orders.Graph([], Orders.Sh("make", "echo $SWARM_ATTEMPT | tee a b", "a", "b"));
        string folder = $"campaigns/{graph.Id}/make";
        await _site.Succeed(Orders.Of(graph, "make"));
        File.Delete(Path.Combine(_site.Root, folder, "b"));
        _site.Write($"{folder}/b", "corrected");

        await _site.Succeed(Orders.Of(graph, "make", attempt: 2));

        Assert.Equal("corrected", _site.Read($"{folder}/.swarm-old/{graph.Id}/b"));
        Assert.False(_site.Has($"{folder}/.swarm-old/{graph.Id}/a"));
    }

    [Fact]
    public async Task A_later_attempt_names_the_file_that_an_unreported_one_has_kept()
    {
        _site.Write("shelf/a", "by hand");
        CampaignGraph graph = Orders.Graph([], Shelving("make", "echo $SWARM_ATTEMPT > a"));
        await _site.Start(Orders.Of(graph, "make"));

        ActivityOutcome outcome = await _site.Start(Orders.Of(graph, "make", attempt: 2));
        await RejectAsync(Orders.Of(graph, "make"));

        Assert.Equal([$".swarm-old/{graph.Id}/a=by hand", "a=2"], Shelf());
        Assert.Contains($".swarm-old/{graph.Id}/a'", Assert.IsType<ActivityOutcome.Succeeded>(outcome).Warning);
    }

    [Fact]
    public async Task A_late_rejection_leaves_the_files_of_the_accepted_attempt()
    {
        CampaignGraph graph = Orders.Graph([], Shelving("make", "echo $SWARM_ATTEMPT > a; echo same > b; mkdir e"));
        await _site.Start(Orders.Of(graph, "make"));
        await _site.Succeed(Orders.Of(graph, "make", attempt: 2));

        await RejectAsync(Orders.Of(graph, "make"));

        Assert.Equal(["a=2", "b=same"], Shelf());
        Assert.True(_site.Has("shelf/e"));
    }

    [Fact]
    public async Task A_closed_attempt_publishes_nothing()
    {
        _site.Write("shelf/a", "accepted");
        PublishItem item = new("shelf", "a", (await _site.Store.ImportAsync([1], default)).ToString(), false);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _site.Staging.Publisher
            .PublishAsync([item], _site.Root, Orders.Single(Shelving("make", "")), null, new CancellationToken(true)));

        Assert.Equal(["a=accepted"], Shelf());
    }

    [Fact]
    public async Task Unordered_activities_may_publish_at_one_path_only_the_same_file()
    {
        CampaignGraph graph = Orders.Graph(
            [], Shelving("one", "echo 1 > a"), Shelving("same", "echo 1 > a"), Shelving("two", "echo 2 | tee a b"));
        await _site.Succeed(Orders.Of(graph, "one"));
        await _site.Succeed(Orders.Of(graph, "same"));

        ActivityOutcome.Failed failed = await _site.Fail(Orders.Of(graph, "two"));

        Assert.Equal(ErrorCode.BadReference, failed.Code);
        Assert.StartsWith("'same' has published a different file at 'shelf/a'", failed.Message);
        Assert.Equal(["a=1"], Shelf());

        // A restarted agent knows it too.
        Assert.Throws<SwarmException>(() => new PathClaims(_site.Folders).Claim(
            Orders.Of(graph, "two"), [new PublishItem("shelf", "a", Digest.Of([2]).ToString(), false)]));
    }

    [Fact]
    public async Task The_file_of_the_later_activity_stays_also_when_the_earlier_one_runs_again()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Shelving("draft", "echo draft > a"),
            Orders.Sh("between", "true") with { After = ["draft"] },
            Shelving("final", "echo final > a") with { After = ["between"] },
            Shelving("hook", "echo hook > a") with { Hook = new ActivityHook(HookEvent.Success, "final") });
        await _site.Succeed(Orders.Of(graph, "draft"));
        await _site.Succeed(Orders.Of(graph, "final"));
        await _site.Succeed(Orders.Of(graph, "draft", attempt: 2));
        Assert.Equal(["a=final"], Shelf());

        await _site.Succeed(Orders.Of(graph, "hook"));
        Assert.Equal(["a=hook"], Shelf());
    }

    [Fact]
    public async Task Another_attempt_removes_the_unchanged_files_that_only_the_earlier_one_made()
    {
        CampaignGraph graph = Orders.Graph([], Orders.Sh(
            "make",
            "mkdir d ../../out/shelf; n=$SWARM_ATTEMPT; echo $n | tee d/$n ../../out/shelf/$n ../../out/shelf/edit$n",
            "d",
            "alpha://shelf"));
        await _site.Succeed(Orders.Of(graph, "make"));
        File.Delete(Path.Combine(_site.Root, "shelf/edit1"));
        _site.Write("shelf/edit1", "mine");

        await _site.Succeed(Orders.Of(graph, "make", attempt: 2));

        Assert.Equal(["2=2", "edit1=mine", "edit2=2"], Shelf());
        Assert.True(_site.Has($"campaigns/{graph.Id}/make/d/2"));
        Assert.False(_site.Has($"campaigns/{graph.Id}/make/d/1"));
    }

    [Fact]
    public async Task A_private_file_stays_private_beside_a_public_one_of_the_same_content()
    {
        await _site.Succeed(Orders.Single(Shelving("open", "echo 1 > open1")));
        await _site.Succeed(Orders.Single(Shelving("keys", "umask 077; echo 1 > key1; echo 2 > key2")));
        await _site.Succeed(Orders.Single(Shelving("open", "echo 2 > open2")));

        UnixFileMode usual = File.GetUnixFileMode(_site.Write("plain", "")) & (UnixFileMode)FileStat.ReadOnly;
        Assert.Equal(
            [usual, Private, Private, usual], [ModeOf("open1"), ModeOf("key1"), ModeOf("key2"), ModeOf("open2")]);
    }

    [Theory]
    [InlineData("echo secret > d/in/key; chmod 700 d/in")]
    [InlineData("echo secret > d/in/key; chmod 700 d")]
    [InlineData("echo secret > d/in/key; chmod 744 d/in")]
    [InlineData("echo secret > d/in/key; chmod 711 d/in")]
    [InlineData("seq 400000 > d/in/key; chmod 700 d/in")]
    [InlineData("echo secret > key; ln key d/in; chmod 700 d/in")]
    [InlineData("mkdir -m 700 own; echo secret > own/key; ln -s ../../own/key d/in")]
    public async Task A_file_of_a_private_folder_is_private_at_its_agent_and_after_a_transfer(string line)
    {
        TestSite beta = _net.Add("beta");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", $"mkdir -p d/in; echo open > open; {line}", "d", "open"),
            Orders.Spec("transfer", [], "alpha://shelf").Reads("activity://make") with { Name = "send" });
        OutputManifest made = await beta.Succeed(Orders.Of(graph, "make"));

        await _site.Succeed(Orders.Of(graph, "send", 1, ("make", beta.Agent, made)));

        UnixFileMode usual = File.GetUnixFileMode(_site.Write("plain", "")) & (UnixFileMode)FileStat.ReadOnly;
        Assert.Equal(Private, File.GetUnixFileMode(Path.Combine(beta.Root, $"campaigns/{graph.Id}/make/d/in/key")));
        Assert.Equal([Private, usual], [ModeOf("in/key"), ModeOf("open")]);
    }

    [Fact]
    public async Task A_transfer_keeps_a_file_private()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "umask 077; echo secret > key", "key"),
            Orders.Spec("transfer", [], "alpha://shelf").Reads("activity://make") with { Name = "send" });
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "make"));

        await _site.Succeed(Orders.Of(graph, "send", 1, ("make", _site.Agent, made)));

        Assert.Equal(Private, ModeOf("key"));
        Assert.Equal(Private, File.GetUnixFileMode(Path.Combine(_site.Root, $"campaigns/{graph.Id}/make/key")));
    }

    [Fact]
    public async Task So_does_a_transfer_to_another_agent_although_an_earlier_run_made_the_file_public()
    {
        TestSite beta = _net.Add("beta");
        await beta.Succeed(Orders.Single(Orders.Sh("make", "echo secret > key", "key")));
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo secret > key; chmod 600 key", "key"),
            Orders.Spec("transfer", [], "alpha://shelf").Reads("activity://make") with { Name = "send" });
        OutputManifest made = await beta.Succeed(Orders.Of(graph, "make"));

        await _site.Succeed(Orders.Of(graph, "send", 1, ("make", beta.Agent, made)));

        Assert.Equal(Private, ModeOf("key"));
    }

    private static ActivitySpec Shelving(string name, string line) =>
        Orders.Sh(name, $"mkdir ../../out/shelf; cd ../../out/shelf; {line}", "alpha://shelf");

    private UnixFileMode ModeOf(string name) => File.GetUnixFileMode(Path.Combine(_site.Root, "shelf", name));

    private async Task RejectAsync(RunOrder order)
    {
        _site.Runner.Discard(order.Activity, order.Attempt);
        await _site.WaitUntilIdleAsync();
    }

    private IEnumerable<string> Shelf()
    {
        string shelf = Path.Combine(_site.Root, "shelf");
        return Directory.GetFiles(shelf, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(path => $"{Path.GetRelativePath(shelf, path)}={File.ReadAllText(path).Trim()}");
    }
}
