using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>The map plugin: completed elements are not rerun, and stale results are not reused.</summary>
public sealed class MapPluginTests : IAsyncLifetime
{
    private static readonly (string, string) s_continue = ("continue", "yes");

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public MapPluginTests() => _site = _net.Add("alpha");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task A_map_runs_each_element_retries_failures_and_collects_the_outputs()
    {
        string line = "if test {n} = 7 && ! test -f again; then touch again; exit 3; fi; "
            + "mkdir -p out; echo $SWARM_ELEMENT > out/{n}";
        (string, string) each = ("each", "n\n" + string.Join('\n', Enumerable.Range(0, 50)));
        RunOrder order = Orders.Single(Spec("map", ["sh", "-c", line], "out", each, ("tries", "2"), s_continue) with
        {
            Outputs = [DataRef.Parse("out"), DataRef.Parse("elements.tsv")],
            Resources = new Resources(3000),
        });
        OutputManifest made = await _site.Succeed(order);

        Assert.Equal(51, made.Count);
        Assert.Equal("7\n", Made(order, "out/7"));
        string[] lines = Made(order, "elements.tsv").TrimEnd().Split('\n');
        Assert.Equal(51, lines.Length);
        Assert.StartsWith("7\t2\t0\t", Assert.Single(lines, one => one.StartsWith("7\t", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.False(File.Exists(_site.Folders.OutputLog(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task What_the_elements_print_is_in_the_logs_up_to_their_limit_and_in_the_journal()
    {
        TestSite site = _net.Add("beta", new ExecutionOptions { MaxLogBytes = 20 });
        const string Line = "echo first; printf 'out\\t{index}'; test {index} != 1 || echo err >&2";
        RunOrder order =
            Orders.Single(Spec("map", ["sh", "-c", Line], "elements.tsv", ("count", "3"), ("at-once", "1")));
        await site.Succeed(order);

        Assert.Equal(
            "first\nout\t0\nfirst\nou\n[swarm: cut after 20 bytes]\n",
            await File.ReadAllTextAsync(site.Folders.OutputLog(order.Activity, order.Attempt)));
        Assert.Equal("err\n", await File.ReadAllTextAsync(site.Folders.ErrorLog(order.Activity, order.Attempt)));
        string[] lines = site.Read($"campaigns/{order.Activity.Campaign}/make/elements.tsv").TrimEnd().Split('\n');
        Assert.Equal(["message", "out 0", "err", "out 2"], lines.Select(line => line.Split('\t')[4]));
    }

    [Fact]
    public async Task A_retried_map_runs_only_the_failed_elements_also_after_other_failures()
    {
        TestSite site = _net.Add("beta", new ExecutionOptions { MaxKeptWorkspaces = 1 });
        string count = _site.WriteOutside("count/runs", "");
        string line = "echo {index} >> $RUNS; test {index} != 3 || test $SWARM_ATTEMPT = 2 && echo 1 > {index}";
        CampaignGraph graph = Orders.Graph([], Spec("map", ["sh", "-c", line], "3", ("count", "6"), s_continue) with
        {
            Outputs = [DataRef.Parse("2"), DataRef.Parse("3")],
            Environment = new Dictionary<string, string> { ["RUNS"] = count },
        });
        RunOrder first = Orders.Of(graph, "make");
        await site.Fail(first);
        await site.Fail(Orders.Single(Orders.Sh("other", "exit 1")));
        await site.Succeed(Orders.Of(graph, "make", attempt: 2));

        Assert.Equal(["0", "1", "2", "3", "3", "4", "5"], (await File.ReadAllLinesAsync(count)).Order());
        Assert.False(Directory.Exists(site.Folders.Run(first.Activity, first.Attempt)));
    }

    [Fact]
    public async Task A_rerun_says_that_the_finished_elements_were_gone()
    {
        const string Notice = "all elements had to run, because this agent does not have the finished elements";
        TestSite site = _net.Add("beta", new ExecutionOptions { MaxKeptWorkspaces = 0 });
        CampaignGraph graph =
            Orders.Graph([], Spec("map", ["sh", "-c", "test $SWARM_ATTEMPT = 3"], null, ("count", "1")));

        Assert.DoesNotContain(Notice, (await site.Fail(Orders.Of(graph, "make"))).Message);
        Assert.Contains(Notice, (await site.Fail(Orders.Of(graph, "make", attempt: 2))).Message);
        ActivityOutcome last = await site.Start(Orders.Of(graph, "make", attempt: 3));
        Assert.Contains(Notice, Assert.IsType<ActivityOutcome.Succeeded>(last).Warning);
    }

    [Theory]
    [InlineData(null, 4, "all elements had to run")]
    [InlineData("no", 4, "")]
    [InlineData("yes", 6, "")]
    public async Task A_retry_gives_the_files_of_a_run_without_the_failure_unless_the_author_lets_it_continue(
        string? choice, long bytes, string warning)
    {
        const string Line = "echo {index} >> o; test {index} = 0 -o $SWARM_ATTEMPT = 2";
        (string, string)[] options = choice is null ? [("count", "2")] : [("count", "2"), ("continue", choice)];
        CampaignGraph graph = Orders.Graph([], Spec("map", ["sh", "-c", Line], "o", options));
        await _site.Fail(Orders.Of(graph, "make"));

        ActivityOutcome.Succeeded ended =
            Assert.IsType<ActivityOutcome.Succeeded>(await _site.Start(Orders.Of(graph, "make", attempt: 2)));

        Assert.Equal((bytes, warning), (ended.Outputs.TotalBytes, ended.Warning.Split(',')[0]));
    }

    [Fact]
    public async Task The_finished_elements_of_an_array_that_starts_at_most_once_are_not_repeated()
    {
        const string Line = "mkdir -p o; echo $SWARM_ATTEMPT > o/{index}; test {index} = 0 -o $SWARM_ATTEMPT = 2";
        CampaignGraph graph =
            Orders.Graph([], Spec("map", ["sh", "-c", Line], "o", ("count", "2")) with { StartsOnce = true });
        RunOrder second = Orders.Of(graph, "make", attempt: 2);
        await _site.Fail(Orders.Of(graph, "make"));

        await _site.Succeed(second);

        Assert.Equal(("1\n", "2\n"), (Made(second, "o/0"), Made(second, "o/1")));
    }

    [Fact]
    public async Task A_map_that_continues_still_warns_of_a_process_that_an_earlier_attempt_killed()
    {
        const string Line = "touch {index}; if test {index} = 0; then sleep 300 & else test $SWARM_ATTEMPT = 2; fi";
        ActivitySpec map = Spec("map", ["sh", "-c", Line], null, ("count", "2"), ("continue", "yes"));
        CampaignGraph graph = Orders.Graph([], map with { OutputPatterns = [new OutputPattern("*")] });
        await _site.Fail(Orders.Of(graph, "make"));

        ActivityOutcome.Succeeded ended =
            Assert.IsType<ActivityOutcome.Succeeded>(await _site.Start(Orders.Of(graph, "make", attempt: 2)));

        Assert.StartsWith("a background process was killed", ended.Warning, StringComparison.Ordinal);
        Assert.DoesNotContain(ended.Outputs.Files!, file => file.Path.Contains("swarm", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("map", "count=2 continue=maybe", "must be yes or no")]
    [InlineData("map", "count=2 continue=no tries=2", "replace tries by .Retry(n)")]
    [InlineData("dask", "continue=no", "is for task arrays")]
    public async Task A_choice_to_continue_that_cannot_apply_is_refused(string plugin, string options, string why)
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Spec(
            plugin, ["true"], "o", [.. options.Split(' ').Select(one => (one.Split('=')[0], one.Split('=')[1]))])));

        Assert.Contains(why, failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_retried_map_does_not_follow_a_link_that_replaced_its_workspace()
    {
        string notes = _site.WriteOutside("theirs/elements.tsv", "head\n");
        string line = "test $SWARM_ATTEMPT = 2 && exec touch done; "
            + "w=$PWD; mv $w $w.old; ln -s $THEIRS $w; exit 1";
        CampaignGraph graph = Orders.Graph([], Spec("map", ["sh", "-c", line], "done", ("count", "1"), s_continue) with
        {
            Environment = new Dictionary<string, string> { ["THEIRS"] = Path.GetDirectoryName(notes)! },
        });
        await _site.Fail(Orders.Of(graph, "make"));
        await _site.Succeed(Orders.Of(graph, "make", attempt: 2));

        Assert.Equal("head\n", await File.ReadAllTextAsync(notes));
    }

    [Fact]
    public async Task A_map_ignores_results_from_before_a_reboot()
    {
        string count = _site.WriteOutside("count/runs", "");
        string line = "echo {index} >> $RUNS; test {index} = 0 || test $SWARM_ATTEMPT = 2";
        CampaignGraph graph = Orders.Graph([], Spec("map", ["sh", "-c", line], null, ("count", "2")) with
        {
            Environment = new Dictionary<string, string> { ["RUNS"] = count },
        });
        await _site.Fail(Orders.Of(graph, "make"));
        string note = Assert.Single(Directory.GetFiles(_site.Root, "*.map", SearchOption.AllDirectories));
        await File.WriteAllLinesAsync(note, [.. (await File.ReadAllLinesAsync(note))[..^1], "another start"]);
        await _site.Succeed(Orders.Of(graph, "make", attempt: 2));

        Assert.Equal(["0", "0", "1", "1"], (await File.ReadAllLinesAsync(count)).Order());
    }

    [Fact]
    public async Task A_map_resumes_after_its_agent_restarts()
    {
        using TempFolder folder = new();
        FabricOptions fabric = new() { Root = folder.Below("root") };
        string runs = _site.WriteOutside("count/runs", "");
        string line = "echo {index} >> $RUNS; test {index} != 2 || "
            + "case $SWARM_ATTEMPT in 1) exit 1 ;; 2) exec sleep 300 ;; esac";
        CampaignGraph graph = Orders.Graph([], Spec("map", ["sh", "-c", line], null, ("count", "3")) with
        {
            Environment = new Dictionary<string, string> { ["RUNS"] = runs },
        });
        TestSite site = _net.Add("beta", fabric: fabric);
        await site.Fail(Orders.Of(graph, "make"));
        Task<ActivityOutcome> second = site.Start(Orders.Of(graph, "make", attempt: 2));
        await Until.HoldsAsync(
            () => File.ReadAllLines(runs).Length == 4, TimeSpan.FromSeconds(60), "the last element runs again");
        await site.Runner.DisposeAsync();
        Assert.IsType<ActivityOutcome.Released>(await second);
        await site.DisposeAsync();
        await _net.Add("beta", fabric: fabric).Succeed(Orders.Of(graph, "make", attempt: 3));

        Assert.Equal(["0", "1", "2", "2", "2"], (await File.ReadAllLinesAsync(runs)).Order());
    }

    [Theory]
    [InlineData("map")]
    [InlineData("dask")]
    public async Task An_input_named_like_the_journal_is_refused(string plugin)
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("table", "printf 'x\\n0\\t64\\t0\\t32\\tfoo\\n' > elements.tsv", "elements.tsv"),
            Spec(plugin, ["true"], null, ("count", "1")).Reads("activity://table"));
        OutputManifest table = await _site.Succeed(Orders.Of(graph, "table"));
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Of(graph, "make", 1, ("table", _site.Agent, table)));

        Assert.Equal(ErrorCode.PluginRefused, failed.Code);
        Assert.Contains("give that input another name with .As(", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("alpha://in")]
    [InlineData("beta://in")]
    [InlineData("file://ROOT/in")]
    public async Task A_map_that_is_retried_runs_all_elements_when_a_file_that_they_read_changed(string reference)
    {
        TestSite owner = reference.StartsWith("beta", StringComparison.Ordinal) ? _net.Add("beta") : _site;
        string log = _site.WriteOutside("count/runs", "");
        string line = "echo $SWARM_ATTEMPT {index} $(cat in) >> $RUNS; test {index} = 0 || test $SWARM_ATTEMPT = 3";
        CampaignGraph graph = Orders.Graph([], (Spec("map", ["sh", "-c", line], null, ("count", "2")) with
        {
            Environment = new Dictionary<string, string> { ["RUNS"] = log },
        }).Reads(reference.Replace("ROOT", _site.Root, StringComparison.Ordinal)));
        owner.Write("in", "old");
        await _site.Fail(Orders.Of(graph, "make"));
        await _site.Fail(Orders.Of(graph, "make", attempt: 2));
        owner.Write("in", "newer");
        await _site.Succeed(Orders.Of(graph, "make", attempt: 3));

        Assert.Equal(
            ["1 0 old", "1 1 old", "2 1 old", "3 0 newer", "3 1 newer"], (await File.ReadAllLinesAsync(log)).Order());
    }

    [Theory]
    [InlineData("@agentdir/models", "$SWARM_AGENTDIR/models")]
    [InlineData("@workingdir/out/models", "out/models")]
    [InlineData("@outputdir/models", "results/models")]
    public async Task A_retried_map_keeps_earlier_outputs_in_every_output_folder(string output, string folder)
    {
        string line = $"mkdir -p {folder}; test {{index}} != 3 || test $SWARM_ATTEMPT = 2 "
            + $"&& echo 1 > {folder}/{{index}}";
        CampaignGraph graph = Orders.Graph([], Spec("map", ["sh", "-c", line], output, ("count", "6"), s_continue) with
        {
            OutputDirectory = DataRef.Parse("@workingdir/results"),
        });
        await _site.Fail(Orders.Of(graph, "make"));

        Assert.Equal(6, (await _site.Succeed(Orders.Of(graph, "make", attempt: 2))).Count);
    }

    [Fact]
    public async Task A_map_says_which_elements_failed_and_how()
    {
        string line = "test {index} != 3 || { echo no beam >&2; exit 5; }; test {index} != 4 || kill -9 $$";
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Spec("map", ["sh", "-c", line], null, ("count", "6"))));

        Assert.Equal(ErrorCode.ExitCode, failed.Code);
        Assert.Equal("2 of 6 elements failed: 3 (exit code 5: no beam), 4 (signal 9)", failed.Message);
    }

    [Fact]
    public async Task A_map_starts_no_more_elements_at_the_limit_on_failures()
    {
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Spec("map", ["false"], null, ("count", "40"), ("at-once", "1"))) with
            {
                MaxFailedElements = 2,
            });

        Assert.Equal(
            "2 of 40 elements failed: 0 (exit code 1), 1 (exit code 1); 38 did not run; StopAfterFailures ended it",
            failed.Message);
    }

    private string Made(RunOrder order, string path) => _site.Read($"campaigns/{order.Activity.Campaign}/make/{path}");
}
