using Swarm.Agent.Configuration;
using Swarm.Analysis.Client;
using Swarm.Analysis.Provenance;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Campaigns that grow while they run, written with the SDK and run on full agents.</summary>
public sealed class DynamicCampaignTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(4));
    private LiveSwarm _swarm = null!;
    private SwarmClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _swarm = await LiveSwarm.StartAsync("alpha");
        _client = SwarmClient.Connect(_swarm["alpha"].Options.Socket);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _swarm.DisposeAsync();
        _limit.Dispose();
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_that_has_grown_goes_on_from_a_snapshot_and_is_read_from_the_archive()
    {
        Campaign campaign = new("grown");
        Activity list = campaign.Step("list").Bash("seq 2 > table").Writes("table");
        Activity each = campaign.ForEachLine(
            "each", list.Output["table"], (body, line) => body.Step("echo").Bash($"echo {line} > out").Writes("out"));
        Activity gate = campaign.Approval("gate").After(each);
        campaign.ForEachLine("late", list.Output["table"], (body, _) => body.Step("noop").Bash("true")).After(gate);
        using CampaignRun run = await campaign.DispatchAsync(_client, _limit.Token);
        CampaignId id = CampaignId.Parse(run.Id);
        await Until.HoldsAsync(
            () => _swarm["alpha"].QueryAsync(core => core.Queries.Find(id) is { } found
                && found.Graph.TryFind("gate", out int index) && found.AwaitsApproval(index)),
            ArchiveScenario.Limit,
            "the campaign waits for approval");
        await _swarm.SnapshotAsync();

        LiveAgent beta = await _swarm.AddAsync("beta");
        await beta.Client.DecideApprovalAsync(new() { Campaign = run.Id, Activity = "gate", Approved = true });
        CampaignQueries ended = await beta.WaitForEndAsync(id);
        await _swarm.SnapshotAsync();
        LiveAgent gamma = await _swarm.AddAsync("gamma");

        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Equal(
            ended.Graph.Activities.Select(one => one.Name),
            (await gamma.WaitForEndAsync(id)).Graph.Activities.Select(one => one.Name));
        Assert.Equal(4, ended.Graph.Activities.Count(one => one is { GeneratedBy: not null, Plugin: "shell" }));
    }

    [RequiresTool("nats-server")]
    public async Task Files_lines_conditions_and_loops_run_on_two_agents_without_a_client()
    {
        await _swarm.AddAsync("beta");
        Campaign campaign = new("words");
        Activity split = campaign.Step("split").Bash("""
            mkdir parts; echo 1 > parts/a.txt; echo 2 > 'parts/b $(touch hacked); "c".txt'
            printf '\xef\xbb\xbfparts/a.txt\t$HOME\r\n\r\n' > table; echo 0 > n; echo no > redo
            """).Writes("parts", "table", "n", "redo").On("beta");
        Activity each = campaign.ForEachFile("each", split.Output["parts"], (body, file) =>
        {
            Activity copy = body.Step("copy").Run("cp", file, "copy").Writes("copy");
            return body.Step("tag").Bash($"echo {file.Name} $(cat {copy.Output}) > {file.Stem}.out")
                .Writes($"{file.Stem}.out");
        });
        Activity lines = campaign.ForEachLine("lines", split.Output["table"], (body, line) =>
            body.Step("show").Bash($"echo {line.Number} '{line[1]}' $(cat {split.Output[line[0]]}) > out")
                .Writes("out"));
        Activity never =
            campaign.StoredIf("never", split.Output["redo"], body => body.Step("x").Bash("exit 1").Writes("out"));
        Activity either = campaign.StoredIf(
            "either",
            split.Output["redo"],
            body => body.Step("x").Bash("exit 1").Writes("out"),
            body => body.Step("y").Bash("echo else > out").Writes("out"));
        Activity loop = campaign.StoredRepeat("loop", split, max: 9, (body, round) =>
        {
            Activity inner = body.ForEachLine("inner", round.Previous["n"], (nested, line) =>
                nested.Step("add").Bash($"echo $(({line} + {round.Number})) > sum").Writes("sum"));
            return body.Step("step").Bash($"cat {inner.Output["1/sum"]} > n; [ $(cat n) -lt 6 ] || echo yes > stop")
                .Writes("n").MayWrite("stop").Output["stop"];
        });
        Activity capped = campaign.StoredRepeat("capped", split, max: 2, (body, round) =>
            body.Step("step").Bash($"echo x$(cat {round.Previous["n"]}) > n; echo 0 > stop").Writes("n", "stop")
                .Output["stop"]);
        campaign.Step("all").Bash("cat each/*/* lines/1/out either/out loop/n capped/n > all; ls never >> all")
            .Reads([.. new[] { each, lines, never, either, loop, capped }.Select(one => one.Output.As(one.Name))])
            .Writes("all").On("alpha");

        string id;
        using (SwarmClient laptop = SwarmClient.Connect(_swarm["beta"].Options.Socket))
        {
            using CampaignRun run = await campaign.DispatchAsync(laptop, _limit.Token);
            id = run.Id;
        }

        CampaignQueries ended = await EndAsync(id, ActivityState.Completed);
        Assert.Equal(
            "a.txt 1\nb $(touch hacked); \"c\".txt 2\n1 $HOME 1\nelse\n6\nxx0\n", Read(id, "all/all"));
        Assert.Equal(
            ["loop.step.1", "loop.step.2", "loop.step.3"],
            ended.Graph.Activities.Select(one => one.Name)
                .Where(name => name.StartsWith("loop.step", StringComparison.Ordinal)));

        CampaignTrace trace = await _client.ReadTraceAsync(id, _limit.Token);
        Assert.Equal(ended.Graph.Activities.Count, CampaignStatistics.Of(trace).Total.Activities.Completed);
        Assert.Contains(Swarm.Analysis.Traces.CriticalPath.Of(trace), step => step.Name == "split");
        Assert.Contains(
            await _client.WatchAsync(id, 0, _limit.Token).ToListAsync(), one => one.Activity == "each.tag.a");
        Lineage lineage = await _client.ReadLineageAsync($"{id}/all", _limit.Token);
        Assert.Contains(lineage.Runs, one => one.Name == "each.copy.a");
    }

    [RequiresTool("nats-server")]
    public async Task Generated_activities_are_retried_resumed_canceled_and_have_logs()
    {
        string flag = Path.Combine(_swarm["alpha"].Options.State, "flag");
        Campaign Build(string items)
        {
            Campaign campaign = new("resumed");
            Activity list = campaign.Step("list").Bash($"mkdir d; cd d; touch {items:raw}").Writes("d");
            Activity each = campaign.ForEachFile("each", list.Output, (body, file) => body.Step("job").Bash(
                $"echo doing {file.Name}; [ {file.Name} != slow ] || sleep 600; test -e {flag}; echo {file.Name} > out")
                .Writes("out"));
            campaign.Step("all").Bash("cat */out > all").Reads(each.Output).Writes("all");
            return campaign;
        }

        string first = await DispatchAsync(Build("a b"));
        await EndAsync(first, ActivityState.Failed);
        CampaignTrace trace = await _client.ReadTraceAsync(first, _limit.Token);
        List<LogPiece> log = await _client.LogsAsync(new LogQuery(first, "each.job.b"), _limit.Token).ToListAsync();
        Assert.Equal("doing b\n", System.Text.Encoding.UTF8.GetString(log[0].Content.Span));

        await File.WriteAllTextAsync(flag, "");
        Assert.Equal(4, await _client.RetryCampaignAsync(first, [], _limit.Token));
        await EndAsync(first, ActivityState.Completed);
        Assert.Equal("a\nb\n", Read(first, "all/all"));
        Assert.Equal(ActivityState.Completed, (await _client.RefreshAsync(trace, _limit.Token)).State);

        string second = await DispatchAsync(Build("0 a b").Resume(first));
        await EndAsync(second, ActivityState.Completed);
        Assert.Equal("0\na\nb\n", Read(second, "all/all"));
        CampaignReport report = await _client.ShowCampaignAsync(second, cancellationToken: _limit.Token);
        Assert.Equal(
            ["each.job.a", "each.job.b"], report.Activities.Where(one => one.IsReused).Select(one => one.Name));

        string third = await DispatchAsync(Build("slow"));
        await WhenAsync(third, one => one is { Activity: "each.job.slow", State: ActivityState.Assigned });
        await _client.CancelCampaignAsync(third, "", _limit.Token);
        Assert.Equal(3, (await EndAsync(third, ActivityState.Canceled)).Count(ActivityState.Canceled));
    }

    [RequiresTool("nats-server")]
    public async Task A_program_writes_a_sub_campaign_within_its_bounds()
    {
        const string Outer = """
            { "activities": [
                { "name": "a", "arguments": ["cp", "activity://plan/in", "s"],
                    "inputs": ["activity://plan/in"], "outputs": ["s"] },
                { "name": "p", "bash":
                  "echo '{\"activities\":[{\"name\":\"c\",\"bash\":\"echo deep > d\",\"outputs\":[\"d\"]}]}' > f",
                  "outputs": ["f"] },
                { "name": "inner", "expand": "activity://p/f" } ] }
            """;
        string done = await DispatchAsync(Planned(Outer, new ExpansionBounds { MaxDepth = 2 }));
        await EndAsync(done, ActivityState.Completed);
        Assert.Equal(("given\n", "deep\n"), (Read(done, "sub/a/s"), Read(done, "sub/inner/c/d")));

        Campaign written = new("written");
        written.Step("w").Bash("echo sdk > w").Writes("w");
        string fromSdk = await DispatchAsync(Planned(written.ToSubCampaign(), null));
        await EndAsync(fromSdk, ActivityState.Completed);
        Assert.Equal("sdk\n", Read(fromSdk, "sub/w/w"));

        CampaignQueries deep = await EndAsync(await DispatchAsync(Planned(Outer, null)), ActivityState.Failed);
        Assert.Contains("2 levels deep, more than 1; raise MaxDepth", deep.RootCauseMessage);
        CampaignQueries broken = await EndAsync(await DispatchAsync(Planned("{\n oops", null)), ActivityState.Failed);
        Assert.Contains("not valid JSON in line 2", broken.RootCauseMessage);
    }

    [RequiresTool("nats-server")]
    public async Task Agents_refuse_generated_work_by_setting_and_by_allow()
    {
        _swarm.Configure = options => options.Name == "strict"
            ? options with { Execution = options.Execution with { RefuseGenerated = true } }
            : options with
            {
                Allow = [new AllowOptions { Owners = ["*"], Plugins = ["shell", "expand"], Executables = ["true"] }],
            };
        await _swarm.AddAsync("strict");
        await _swarm.AddAsync("picky");

        Campaign placed = new("placed");
        placed.StoredIf(
            "if", placed.Step("say").Bash("echo 1 > f").Writes("f").Output, body =>
                body.Step("x").Run("true").On("strict"));
        Assert.Contains(
            "strict: it refuses generated work",
            (await Assert.ThrowsAsync<SwarmException>(() => DispatchAsync(placed))).Message);

        foreach ((string agent, string program, string? refusal) in new[]
        {
            ("strict", "true", "it refuses generated work"),
            ("picky", "false", "only the programs 'true', not 'false'"),
            ("picky", "true", null),
        })
        {
            string file = $$"""{"activities":[{"name":"x","arguments":["{{program}}"],"placement":"{{agent}}"}]}""";
            CampaignQueries ended = await EndAsync(
                await DispatchAsync(Planned(file, null)),
                refusal is null ? ActivityState.Completed : ActivityState.Failed);
            Assert.Contains(refusal ?? "", ended.RootCauseMessage);
            Assert.Equal(refusal is null, ended.Graph.TryFind("sub.x", out _));
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_reads_the_outputs_of_an_earlier_one_from_another_agent()
    {
        await _swarm.AddAsync("beta");
        Campaign first = new("first");
        first.Step("make").Bash("mkdir d; echo 1 > d/x; : > d/empty; echo 2 > y").Writes("d", "y").On("beta");
        string earlier = await DispatchAsync(first);
        await EndAsync(earlier, ActivityState.Completed);

        Campaign second = new("second");
        second.Step("use").Bash("cat d/x d/empty z make/y > all").Writes("all").On("alpha").Reads(
            Campaign.OutputOf("first", "make", "d"),
            Campaign.OutputOf(earlier, "make", "x").As("z"),
            Campaign.OutputOf("first", "make"));
        string id = await DispatchAsync(second);
        await EndAsync(id, ActivityState.Completed);
        Assert.Equal("1\n1\n2\n", Read(id, "use/all"));
        Assert.Contains((await _client.ReadLineageAsync($"{id}/use", _limit.Token)).Runs, one => one.Name == "make");

        Campaign wrong = new("wrong");
        wrong.Step("use").Run("true").Reads(Campaign.OutputOf("first", "make", "nothing"));
        Assert.Contains(
            "'make' produced only", (await Assert.ThrowsAsync<SwarmException>(() => DispatchAsync(wrong))).Message);
    }

    [RequiresTool("nats-server")]
    public async Task An_approval_waits_for_its_owner_and_hooks_report_each_outcome()
    {
        string journal = Path.Combine(_swarm["alpha"].Options.State, "journal");
        Campaign campaign = new("gated");
        Activity gate = campaign.Approval("gate").After(campaign.Noop("before"));
        campaign.Approval("later").After(gate);
        foreach (HookEvent on in Enum.GetValues<HookEvent>())
        {
            campaign.Step("on", on).Bash($"echo {on} $SWARM_HOOK_EVENT $SWARM_HOOK_CAMPAIGN >> {journal}").AsHook(on);
        }

        string id = await DispatchAsync(campaign);
        await WhenAsync(id, one => one.Code == ErrorCode.AwaitsApproval);
        await WhenAsync(id, one => one is { Activity: "on-Start", State: ActivityState.Completed });
        Assert.Equal(0, (await _client.ShowCampaignAsync(id, cancellationToken: _limit.Token)).Summary.Running);
        Assert.Contains(
            "does not wait for a decision yet",
            (await Assert.ThrowsAsync<SwarmException>(() => _client.ApproveAsync(id, "later"))).Message);

        Assert.True(await _client.RejectAsync(id, "gate", "not good", _limit.Token));
        await EndAsync(id, ActivityState.Canceled);
        await _client.RetryCampaignAsync(id, [], _limit.Token);
        Assert.True(await _client.ApproveAsync(id, "@0", "", _limit.Token));
        Assert.False(await _client.ApproveAsync(id, "gate", "", _limit.Token));
        await WhenAsync(id, one => one is { Activity: "later", Code: ErrorCode.AwaitsApproval });
        await _client.ApproveAsync(id, "later", "", _limit.Token);
        await EndAsync(id, ActivityState.Completed);

        Assert.Equal(
            "End failure gated|End success gated|Failure failure gated|Start start gated|Success success gated",
            string.Join('|', File.ReadLines(journal).Order(StringComparer.Ordinal)));
    }

    [RequiresTool("nats-server")]
    public async Task A_grown_campaign_goes_on_from_a_snapshot_and_is_read_from_the_archive()
    {
        Campaign campaign = new("saved");
        Activity start = campaign.Step("start").Bash("echo x > n").Writes("n").On("alpha");
        campaign.StoredRepeat("loop", start, max: 2, (body, round) => body
            .Step("step").Bash($"echo x$(cat {round.Previous["n"]}) > n; echo no > stop").Writes("n", "stop")
            .On("alpha")
            .After(body.Approval("go")).Output["stop"]).On("alpha");
        string id = await DispatchAsync(campaign);
        await WhenAsync(id, one => one is { Activity: "loop.go.1", Code: ErrorCode.AwaitsApproval });
        await _swarm.AddAsync("beta");
        await _swarm.SnapshotAsync();
        await _swarm.CrashAsync("beta");
        LiveAgent beta = await _swarm.AddAsync("beta");
        Assert.NotEmpty(beta.Logged(ArchiveScenario.SnapshotLoaded));

        using SwarmClient restarted = SwarmClient.Connect(beta.Options.Socket);
        await restarted.ApproveAsync(id, "loop.go.1", "", _limit.Token);
        await WhenAsync(id, one => one is { Activity: "loop.go.2", Code: ErrorCode.AwaitsApproval });
        await _client.ApproveAsync(id, "loop.go.2", "", _limit.Token);
        await EndAsync(id, ActivityState.Completed);
        await _swarm.SnapshotAsync();
        Assert.Empty(await beta.InMemoryAsync());

        Assert.Contains(
            (await restarted.ReadTraceAsync(id, _limit.Token)).Activities, one => one.Name == "loop.step.2");
        Campaign later = new("later");
        later.Step("use").Bash("cp n m").Reads(Campaign.OutputOf("saved", "loop", "n")).Writes("m").On("alpha");
        string reader = await DispatchAsync(later);
        await EndAsync(reader, ActivityState.Completed);
        Assert.Equal("xxx\n", Read(reader, "use/m"));
    }

    [RequiresTool("nats-server")]
    public async Task A_glob_lists_the_results_of_an_ordered_block_like_its_items()
    {
        Campaign campaign = new("ordered");
        Activity list =
            campaign.Step("list").Bash("seq 10 > lines; mkdir parts; echo 2 > parts/p2; echo 10 > parts/p10")
            .Writes("lines", "parts");
        Activity lines = campaign.ForEachLine(
            "lines", list.Output["lines"], (body, line) => body.Step("one").Bash($"echo {line}").Stdout("out"))
                .InOrder();
        Activity files = campaign.ForEachFile(
            "files", list.Output["parts"], (body, file) => body.Step("one").Bash($"cat {file}").Stdout("out"))
                .InOrder();
        campaign.Step("merge").Bash("echo $(cat l/*/out f/*/out) f/* l/*2")
            .Reads(lines.Output.As("l"), files.Output.As("f")).Stdout("all");

        string id = await DispatchAsync(campaign);
        CampaignQueries ended = await EndAsync(id, ActivityState.Completed);

        Assert.Equal("1 2 3 4 5 6 7 8 9 10 2 10 f/00001-p2 f/00002-p10 l/00002\n", Read(id, "merge/all"));
        Assert.True(ended.Graph.TryFind("lines.one.2", out _));
    }

    private static Campaign Planned(string file, ExpansionBounds? bounds)
    {
        Campaign campaign = new("planned");
        Activity plan = campaign.Step("plan").Bash("echo given > in; echo $FILE | base64 -d > sub.json")
            .Env("FILE", Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(file))).Writes("in", "sub.json");
        campaign.Expand("sub", plan.Output["sub.json"], bounds).On("alpha");
        return campaign;
    }

    private async Task<string> DispatchAsync(Campaign campaign)
    {
        using CampaignRun run = await campaign.DispatchAsync(_client, _limit.Token);
        return run.Id;
    }

    private async Task WhenAsync(string id, Func<CampaignEvent, bool> isAwaited) =>
        Assert.True(await _client.WatchAsync(id, 0, _limit.Token).AnyAsync(isAwaited));

    private async Task<CampaignQueries> EndAsync(string id, ActivityState expected)
    {
        await _client.WatchAsync(id, 0, _limit.Token).LastAsync();
        CampaignQueries ended = await _swarm["alpha"].WaitForEndAsync(CampaignId.Parse(id));
        Assert.True(ended.State == expected, $"{ended.State}: {ended.RootCauseMessage}");
        return ended;
    }

    private string? Read(string id, string path) => _swarm["alpha"].Read($"campaigns/{id}/{path}");
}
