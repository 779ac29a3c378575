using System.Diagnostics;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Xunit;
using static Swarm.Sdk.StepFile;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Several runs into one results folder lose no file, and leave no outdated one in its place.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class RerunFolderTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<string> _warnings = [];

    public void Dispose() => _folder.Dispose();

    [RequiresTool("nats-server")]
    public async Task A_sweep_loses_nothing_and_an_edited_result_is_set_aside()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);

        await RunAsync(client, Sweep(20));
        await RunAsync(client, Sweep(30));
        Assert.Equal(["last: 30", "plain/20: 20", "plain/30: 30", "q20/calls: 20", "q30/calls: 30"], Tree());
        Assert.EndsWith("not a result of this run: 'plain/20', 'q20/calls'", Assert.Single(_warnings));

        _folder.Write("out/last", "edited");
        string old = await RunAsync(client, Sweep(40).Resume());
        Assert.Equal(
            [
                $"{old}/last: edited", $"{old}/plain/20: 20", $"{old}/plain/30: 30",
                "last: 40", "plain/40: 40", "q20/calls: 20", "q30/calls: 30", "q40/calls: 40",
            ],
            Tree());
        Assert.Contains(
            $"moved 1 file(s) that were in the way of a result to '{_folder.Below("out", old)}': "
            + "'last'",
            _warnings);

        static Campaign Sweep(int q)
        {
            Campaign campaign = new("sweep");
            campaign.Step("call").Bash($"echo {q} | tee {Result($"q{q}/calls")} > {Result("last")}");
            campaign.Step("plain").Bash($"echo {q} > {Out($"{q}")}");
            return campaign;
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_partial_run_of_a_sweep_leaves_the_results_of_other_values()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await RunAsync(client, Sweep(1));

        await RunAsync(client, Sweep(2, "clean"));

        Assert.Equal(["clean/x: 2", "k1/1/item: 1", "k1/report: 1"], Tree());

        static Campaign Sweep(int k, params string[] until)
        {
            Campaign campaign = new("sweep") { Launch = new() { Pipeline = new() { Until = until } } };
            Activity clean = campaign.Step("clean").Bash($"echo {k} > {Out("x")}");
            campaign.Step("report").Bash($"cat {clean} > {Result($"k{k}/report")}");
            campaign.ForEachLine("each", clean.Output["x"], (body, line) =>
                body.Step("item").Bash($"echo {line[0]} > {Result($"k{k}/{line[0]}/item")}"));
            return campaign.Resume();
        }
    }

    [RequiresTool("nats-server")]
    public async Task After_a_retry_the_file_of_a_failure_hook_is_set_aside()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("retried");
        campaign.Step("fit").Bash($"[ $SWARM_ATTEMPT != 1 ]; echo good > {Result("fit")}");
        campaign.Step("tell").Bash($"echo bad > {Result("FAILED")}").AsHook(HookEvent.Failure);
        string old = await RunAsync(client, campaign);
        Assert.Equal(["FAILED: bad"], Tree());
        string id = Path.GetFileName(old);

        await swarm["alpha"].Client.RetryCampaignAsync(new() { Campaign = id });
        await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(id));
        await client.SaveResultsAsync(id, _folder.Below("out"));

        Assert.Equal([$"{old}/FAILED: bad", "fit: good"], Tree());
    }

    [RequiresTool("nats-server")]
    public async Task A_resume_leaves_the_result_of_a_reused_step_s_hook()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new Campaign("hooked").Resume();
        Activity fit = campaign.Step("fit").Bash($"echo 1 > {Result("fit")}");
        campaign.Step("ok").Bash($"echo 2 > {Result("OK")}").AsHook(HookEvent.Success, fit);

        await RunAsync(client, campaign);
        await RunAsync(client, campaign);

        Assert.Equal(["OK: 2", "fit: 1"], Tree());
    }

    [RequiresTool("nats-server")]
    public async Task A_place_that_cannot_be_written_stops_no_other_result()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("closed");
        foreach (char sample in "abcdefgh")
        {
            campaign.Step("fit", sample).Bash($"echo {sample} > {Result($"{sample}/fit")}");
        }

        // Not even root can create a file there.
        Directory.CreateDirectory(_folder.Below("out"));
        FileSystemInfo closed = Directory.CreateSymbolicLink(_folder.Below("out", "a"), "/proc/self/ns");
        IOException refusal = await Assert.ThrowsAnyAsync<IOException>(() => RunAsync(client, campaign));
        closed.Delete();

        Assert.Matches("(?s)1 activities could not be saved; the others are in .*data get.*'fit-a'", refusal.Message);
        Assert.Equal("bcdefgh".Select(sample => $"{sample}/fit: {sample}"), Tree());
    }

    [RequiresTool("nats-server")]
    public async Task A_long_list_of_other_files_is_written_out()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        foreach (string name in (string[])["a", "b"])
        {
            Campaign campaign = new("many");
            campaign.Step("make").Bash($"mkdir {Result(name)}; touch {name}/{{1..6}}");
            await RunAsync(client, campaign);
        }

        string list = _folder.Below("out", ".swarm-old", "other-files.txt");
        Assert.EndsWith($"'a/5' and 1 more; '{list}' lists all", Assert.Single(_warnings));
        Assert.Equal(Enumerable.Range(1, 6).Select(n => $"a/{n}"), File.ReadAllLines(list));
    }

    [RequiresTool("nats-server")]
    public async Task What_a_failure_or_a_new_input_outdates_is_set_aside_and_until_leaves_the_rest()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await RunAsync(client, Chain("1", "1"));
        string[] whole = Tree();
        Assert.Equal(8, whole.Length);

        await RunAsync(client, Chain("1", "1", "clean"));
        Assert.Equal(whole, Tree().Where(path => path[0] != '.'));
        Assert.Contains("not a result of this run: 'a/1', 'a/model', 'b/1'", Assert.Single(_warnings));

        string old = await RunAsync(client, Chain("1", "2", "clean"));
        Assert.Equal(
            [
                $"moved 3 outdated result(s) to '{_folder.Below("out", old)}': 'b/1', 'b/model', 'note-b/n'",
                $"'{_folder.Below("out")}' also holds what is not a result of this run: 'a/1', 'a/model', 'note-a/n'",
            ],
            _warnings);

        string failed = await RunAsync(client, Chain("bad", "2"));
        Assert.Equal(
            ["a/clean: bad", "b/2: 2", "b/clean: 2", "b/model: 2", "note-b/n: 2"],
            Tree().Where(path => path[0] != '.'));
        Assert.Equal(
            $"moved 3 outdated result(s) to '{_folder.Below("out", failed)}': 'a/1', 'a/model', 'note-a/n'",
            Assert.Single(_warnings));
        Assert.Contains($"{failed}/a/model: 1", Tree());

        static Campaign Chain(string a, string b, params string[] until)
        {
            Campaign campaign = new("chain") { Launch = new() { Pipeline = new() { Until = until } } };
            foreach ((string s, string value) in new[] { ("a", a), ("b", b) })
            {
                Activity clean = campaign.Step("clean", s).Bash($"echo {value} > {Result($"{s}/clean")}");
                Activity model = campaign.Step("model", s).Bash($"grep -v bad {clean} > {Result($"{s}/model")}");
                campaign.Step("note", s).Bash($"cat {model} > {Out("n")}");
                campaign.ForEachLine($"each-{s}", model.Output["model"], (body, line) =>
                    body.Step("item").Bash($"echo {line[0]} > {Result($"{s}/{line[0]}")}"));
            }

            return campaign.Resume();
        }
    }

    [RequiresTool("nats-server")]
    public async Task The_log_of_a_failed_step_is_quoted_and_replaces_the_earlier_one()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await RunAsync(client, Logging("ok"));

        string old = await RunAsync(client, Logging("broken"));

        Assert.Equal([$"{old}/a.txt: done", $"{old}/logs/late.log: ", "logs/a.log: broken"], Tree());
        Assert.Contains("\na.log ends:\nbroken", (await client.ShowActivityAsync("last", "a")).Summary.Message);
        string broken = Path.GetFileName(old);

        await RunAsync(client, Logging("ok"));
        Assert.Equal(["a.txt: done", "logs/a.log: ok", "logs/late.log: "], Tree().Where(path => path[0] != '.'));
        Assert.Empty(_warnings);

        await swarm["beta"].StopAsync();
        await new ResultDownload(client, _folder.Below("late"), _warnings.AddRange)
            .SaveAsync(broken, OutputScope.Final, default);
        Assert.EndsWith("because their agents do not answer: 'a'", Assert.Single(_warnings));

        static Campaign Logging(string text)
        {
            Campaign campaign = new("logs");
            campaign.Step("a").Bash($"""
                echo {text} | tee {Log("logs/a.log")} | grep -x ok
                echo done > {Result("a.txt")} 2> {Log("logs/late.log")}
                """).On("beta");
            return campaign;
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_file_and_a_folder_for_one_place_are_an_error_that_names_both()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        _folder.Write("out/mine/notes", "mine");
        Campaign campaign = new("nested");
        Activity list = campaign.Step("list").Bash($"echo S1 | tee {Result("S1")} > {Result("mine")}");
        campaign.ForEachLine(
            "each", list.Output["S1"], (body, line) => body.Step("m").Bash($"echo > {Result($"{line[0]}/a")}"));

        SwarmException clash = await Assert.ThrowsAsync<SwarmException>(() => RunAsync(client, campaign));

        Assert.Matches(
            "'S1/a' of 'each.m.1'; 'S1' is a file of 'list'"
            + "|'S1' of 'list'; that is a folder with results of 'each.m.1'",
            clash.Message);
        Assert.Contains("'mine' of 'list'; a folder with other files is in its way", clash.Message);
        Assert.Contains("mine/notes: mine", Tree());
    }

    [RequiresTool("nats-server")]
    public async Task A_resume_finishes_a_rerun_that_failed()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await RunAsync(client, With("v1"));
        await RunAsync(client, With("broken", "call"));
        await RunAsync(client, With("broken"));

        await RunAsync(client, With("v2"));
        await RunAsync(client, With("v3"));

        Assert.Equal(["a: v2", "item: v2"], Tree().Where(path => path[0] != '.'));

        // The block does not start while the first call fails.
        Campaign With(string version, params string[] rerun)
        {
            string tool = _folder.Write("tool", version);
            Campaign campaign = new("upgraded") { Launch = new() { Pipeline = new() { Rerun = rerun } } };
            Activity first = campaign.Step("call", "a").Bash($"grep v {tool} > {Result("a")}; echo 1 > {Out("list")}");
            campaign.ForEachLine("each", first.Repeatable().Output["list"], (body, _) =>
                body.Step("call").Bash($"grep v {tool} > {Result("item")}"));
            return campaign.Resume();
        }
    }

    [RequiresTool("nats-server")]
    public async Task The_logs_of_a_block_are_saved_but_not_read()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("logged");
        Activity list = campaign.Step("list").Bash($"echo a > {Out("list")}");
        Activity each = campaign.ForEachLine("each", list.Output["list"], (body, line) =>
            body.Step("fit").Bash($"echo begun > {Log($"{line[0]}/fit.log")}; echo 9 > {Out("fit")}"));
        campaign.Step("sum").Bash($"cat {each}/*/* > {Result("sum")}");

        await RunAsync(client, campaign);

        Assert.Equal(["a/fit.log: begun", "sum: 9"], Tree());
    }

    [RequiresTool("nats-server")]
    public Task What_a_failed_retry_has_withdrawn_is_set_aside() => WithdrawAsync(isResumed: false);

    [RequiresTool("nats-server")]
    public Task A_later_resume_sets_it_aside_too() => WithdrawAsync(isResumed: true);

    [RequiresTool("nats-server")]
    public async Task A_resume_after_until_gives_the_tree_of_a_whole_run()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        foreach (string[] until in (string[][])[["align"], []])
        {
            Campaign campaign = new("parts") { Launch = new() { Pipeline = new() { Until = until } } };
            Activity align = campaign.Step("align").Bash($"echo 1 > {Out("lane")}");
            campaign.Step("merge").Bash($"cat {align} > {Result("all")}");
            await RunAsync(client, campaign.Resume());
        }

        Assert.Equal(["all: 1"], Tree().Where(path => path[0] != '.'));
    }

    [RequiresTool("nats-server")]
    public async Task A_moved_folder_knows_its_files_in_a_swarm_that_does_not()
    {
        await using (LiveSwarm first = await LiveSwarm.StartAsync("alpha"))
        {
            using SwarmClient before = SwarmClient.Connect(first["alpha"].Options.Socket);
            await SaveAsync(before, await FinishAsync(before, Sample("a")), "elsewhere");
        }

        Directory.Move(_folder.Below("elsewhere"), _folder.Below("out"));
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);

        string old = await RunAsync(client, Sample("b"));

        Assert.Equal([$"{old}/d/a: a", $"{old}/make/x: a", "a.txt: a", "b.txt: b", "d/b: b", "make/x: b"], Tree());
        Assert.EndsWith("not a result of this run: 'a.txt'", _warnings[^1]);
    }

    [RequiresTool("nats-server")]
    public async Task A_folder_of_an_older_release_gets_a_record()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string first = Path.GetFileName(await RunAsync(client, Sample("a")));
        string record = _folder.Below("out", ResultRecord.FileName);
        File.Delete(record);

        string old = await RunAsync(client, Sample("b"));

        Assert.Equal([$"{old}/d/a: a", "a.txt: a", "b.txt: b", "d/b: b", "make/x: b"], Tree());
        Assert.Equal(4, File.ReadAllLines(record).Length);
        Assert.Matches($"a.txt.*{Digest.Of("a\n"u8)}.*{first}", File.ReadAllLines(record)[0]);
    }

    [RequiresTool("nats-server")]
    public async Task Edits_and_the_results_of_another_campaign_are_never_overwritten()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await RunAsync(client, Sample("a"));
        _folder.Write("out/make/x", "e\n");

        string second = await RunAsync(client, Sample("a"));
        string third = await RunAsync(client, Sample("b", "other"));

        Assert.Contains($"{second}/make/x: e", Tree());
        Assert.Contains($"{third}/make/x: a", Tree());
        Assert.EndsWith("not a result of this run: 'a.txt', 'd/a'", _warnings[^1]);

        _folder.Write("flat/x", "mine");
        await new FlatDownload(client, Path.GetFileName(third), _folder.Below("flat")).FinishAsync(default);
        await new FlatDownload(client, await FinishAsync(client, Sample("c", "other")), _folder.Below("flat"))
            .FinishAsync(default);
        Assert.Equal(
            ["c\n", "mine"],
            Directory.GetFiles(_folder.Below("flat"), "x", SearchOption.AllDirectories).Select(File.ReadAllText)
                .Order());
    }

    [RequiresTool("nats-server")]
    public async Task A_run_restores_what_another_has_replaced_while_it_ran()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string slow = await FinishAsync(client, Sample("a"));
        ResultDownload download = new(client, _folder.Below("out"), _warnings.AddRange);
        Directory.CreateDirectory(_folder.Below("out", "make"));
        using CancellationTokenSource ended = new();
        Task following = download.FollowAsync(slow, ended.Token, default);
        await TempFolder.WaitForFileAsync(_folder.Below("out", "make", "x"));
        await ended.CancelAsync();
        await following;
        await RunAsync(client, Sample("b"));

        await download.SaveAsync(slow, OutputScope.Final, default);

        Assert.Equal(["a.txt: a", "b.txt: b", "d/a: a", "make/x: a"], Tree().Where(path => path[0] != '.'));
        Assert.EndsWith("not a result of this run: 'b.txt'", _warnings[^1]);
    }

    [RequiresTool("nats-server")]
    public async Task Downloads_at_the_same_time_leave_the_files_of_one_run()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        string[] runs = await Task.WhenAll("ab".Select(sample =>
        {
            Campaign campaign = new("samples");
            campaign.Step("make").Bash($"mkdir {Result("d")}; for n in $(seq 300); do echo {$"{sample}"} > d/$n; done");
            return FinishAsync(client, campaign);
        }));

        await Task.WhenAll(runs.Select(run =>
            new ResultDownload(client, _folder.Below("out"), _ => { }).SaveAsync(run, OutputScope.Final, default)));

        string[] contents = [.. Directory.GetFiles(_folder.Below("out", "d")).Select(File.ReadAllText)];
        Assert.Equal((300, 1), (contents.Length, contents.Distinct().Count()));
    }

    [RequiresTool("nats-server")]
    public async Task An_interrupted_download_names_the_moved_edit_and_the_mix()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        await RunAsync(client, Sample("a"));
        _folder.Write("out/make/x", "mine");
        ResultDownload download = new(client, _folder.Below("out"), _warnings.AddRange);
        using CancellationTokenSource ended = new();
        string run = await FinishAsync(client, Sample("b"));
        Task following = download.FollowAsync(run, ended.Token, default);
        await TempFolder.WaitForFileAsync(_folder.Below("out", "b.txt"));
        await ended.CancelAsync();
        await following;

        await Assert.ThrowsAnyAsync<Exception>(() => download.SaveAsync(run, OutputScope.Final, ended.Token));

        Assert.EndsWith("'make/x'", _warnings[^2]);
        Assert.Contains("is incomplete, and still holds results of another run", _warnings[^1]);
    }

    [RequiresTool("nats-server")]
    public async Task A_sparse_result_keeps_its_holes()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("sparse");
        campaign.Step("make").Bash($"truncate -s 9000001 {Result("s")}; printf x >> s; truncate -s 20000003 s");

        await RunAsync(client, campaign);

        byte[] expected = new byte[20_000_003];
        expected[9_000_001] = (byte)'x';
        Assert.Equal(Digest.Of(expected), Digest.Of(File.ReadAllBytes(_folder.Below("out", "s"))));
        using Process stat = Process.Start(
            new ProcessStartInfo("stat", ["-c", "%b", _folder.Below("out", "s")]) { RedirectStandardOutput = true })!;
        Assert.InRange(long.Parse(await stat.StandardOutput.ReadToEndAsync()) * 512, 0, 1 << 20);
    }

    private static Campaign Sample(string sample, string name = "samples")
    {
        Campaign campaign = new(name);
        campaign.Step("make")
            .Bash($"mkdir {Result("d")}; echo {sample} | tee d/{sample} {Result($"{sample}.txt")} > {Out("x")}");
        return campaign;
    }

    private static async Task<string> FinishAsync(SwarmClient client, Campaign campaign)
    {
        CampaignRun run = await campaign.DispatchAsync(client);
        await run.Completion;
        return run.Id;
    }

    private Task<IReadOnlyList<string>> SaveAsync(SwarmClient client, string run, string folder) =>
        new ResultDownload(client, _folder.Below(folder), _warnings.AddRange)
            .SaveAsync(run, OutputScope.Final, default);

    private async Task WithdrawAsync(bool isResumed)
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = SwarmClient.Connect(swarm["alpha"].Options.Socket);
        Campaign campaign = new("gap");
        Activity[] samples = [campaign.Step("fit").Bash($"cp {_folder.Below("fixed")} {Result("fit")}")];
        Activity table = campaign.Step("table").Bash($"[ $SWARM_MISSING ]; echo {samples.Survivors()} > {Out("t")}");
        campaign.Step("plot").Bash($"mkdir {Result("plots")}; cp {table} plots; cp {table} {Out("plain")}");
        string id = Path.GetFileName(await RunAsync(client, campaign));
        Assert.Equal(["plot/plain: ", "plots/t: "], Tree());
        _folder.Write("out/plots/notes", "mine");
        _folder.Write("fixed", "good");

        await swarm["alpha"].Client.RetryCampaignAsync(new() { Campaign = id });
        await swarm["alpha"].WaitForEndAsync(CampaignId.Parse(id));
        await (isResumed ? RunAsync(client, campaign.Resume())
            : (Task)client.SaveResultsAsync(id, _folder.Below("out")));

        Assert.Equal(["fit: good", "plots/notes: mine"], Tree().Where(path => path[0] != '.'));
    }

    // Returns the folder of what was set aside.
    private async Task<string> RunAsync(SwarmClient client, Campaign campaign)
    {
        string run = await FinishAsync(client, campaign);
        _warnings.Clear();
        await SaveAsync(client, run, "out");
        return $".swarm-old/{run}";
    }

    private string[] Tree() =>
    [
        .. Directory.GetFiles(_folder.Below("out"), "*", SearchOption.AllDirectories)
            .Where(path => Path.GetFileName(path) != ResultRecord.FileName)
            .Select(path => $"{Path.GetRelativePath(_folder.Below("out"), path)}: {File.ReadAllText(path).Trim()}")
            .Order(StringComparer.Ordinal),
    ];
}
