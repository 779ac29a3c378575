using Swarm.Agent.Configuration;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Plugins;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>An activity has the same files, streams and limits on a worker as at its agent.</summary>
public sealed class WorkerDataTests
{
    [RequiresTool("nats-server", "python3")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public Task A_worker_with_copies_honors_the_settings() => RunAllAsync(copies: true);

    [RequiresTool("nats-server", "python3")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public Task A_worker_that_shares_the_root_honors_the_settings() => RunAllAsync(copies: false);

    [RequiresTool("nats-server")]
    public async Task A_file_of_a_private_folder_is_private_for_its_reader()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        lender.Start(new(await lender.NewTokenAsync()) { Copies = true });

        CampaignId id = await lender.SubmitAsync(
            Sh("make", "mkdir -p d/own; chmod 700 d/own; echo 1 > d/own/a; echo 2 > d/b", "d"),
            Sh("read", "touch new; stat -c %a d/own/a d/b new > y", "y").Reads("activity://make"));

        Assert.Matches(@"^600\n(\d+)\n\1\s*$", await lender.ResultAsync(id, "read/y"));
    }

    [RequiresTool("nats-server")]
    public async Task The_leftovers_of_a_failure_and_of_a_success_come_back_from_a_worker()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        lender.Start(new(await lender.NewTokenAsync()) { Copies = true });

        CampaignId id = await lender.SubmitAsync(
            Sh("make", "seq 100000 > large; echo 1 > y; test $SWARM_ATTEMPT = 2", "y") with { Retries = 1 });

        Assert.NotNull(await lender.ResultAsync(id, "make/y"));
        Assert.Equal(
            ["0.1/large", "0.1/y", "0.2/large"],
            Directory.GetFiles(lender.Agent.Options.Fabric.Root, "*", SearchOption.AllDirectories)
                .Select(path => path.Split($"/leftovers/{id}/")).Where(parts => parts.Length == 2)
                .Select(parts => parts[1]).Order());
    }

    [RequiresTool("nats-server")]
    public async Task Content_is_sent_once_and_no_program_can_change_the_cache()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await lender.AddAsync();
        string cached = $"stat -c '%i %z' {lender.PathOf("scratch")}/*/.swarm/content/*";
        ActivitySpec Reader(string name) =>
            Sh(name, $"wc -l < x > y; {cached} >> y; chmod 644 x; echo >> x", "y").Reads("activity://make");

        CampaignId id = await lender.SubmitAsync(
            Sh("make", "seq 300000 > x", "x"), Reader("a"), Reader("b"), Reader("c") with { After = ["a", "b"] });

        string? last = await lender.ResultAsync(id, "c/y");
        Assert.StartsWith("300000\n", last, StringComparison.Ordinal);
        Assert.Equal((last, last), (await lender.ResultAsync(id, "a/y"), await lender.ResultAsync(id, "b/y")));
    }

    [RequiresTool("nats-server")]
    public async Task Cached_content_that_is_cut_or_removed_is_fetched_again_and_too_large_content_is_not_kept()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        lender.Start(new(await lender.NewTokenAsync()) { Copies = true, CacheMib = 1 });
        string cache = $"{lender.PathOf("scratch")}/*/.swarm/content";
        ActivitySpec Reader(string name, string after, string harm) =>
            Sh(name, $"echo $(cat x big | wc -l) $SWARM_ATTEMPT > y; {harm}", "y").Reads("activity://make") with
            {
                After = [after],
            };

        CampaignId id = await lender.SubmitAsync(
            Sh("make", "seq 100 > x; seq 300000 > big", "x", "big"),
            Reader("a", "make", $"truncate -s 9 {cache}/*"),
            Reader("b", "a", $"rm -r {cache}"),
            Reader("c", "b", $"ls {cache} | wc -l >> y"));

        Assert.Equal("300100 1\n", await lender.ResultAsync(id, "b/y"));
        Assert.Equal("300100 1\n1\n", await lender.ResultAsync(id, "c/y"));
    }

    [RequiresTool("nats-server", "bwrap")]
    public async Task An_allowed_secret_arrives_masked_and_a_sandbox_hides_the_token()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync((it, options) => options with
        {
            Workers = options.Workers with { Groups = [new() { Name = "trusted", Secrets = true }] },
            Execution = new()
            {
                Sandbox = SandboxUse.Always,
                Secrets = [new() { Name = "key", File = it.WriteSecret("key", "opensesame"), Owners = ["*"] }],
            },
        });
        await lender.AddAsync();
        ActivitySpec use = Sh("use", $"echo $KEY; echo ${{#KEY}} $(cat {lender.PathOf("w")}* 2>&-) > x", "x");

        CampaignId id = await lender.SubmitAsync(
            use with { Options = new Dictionary<string, string>(use.Options) { ["environment.secrets"] = "KEY=key" } });

        Assert.Equal("10\n", await lender.ResultAsync(id, "use/x"));
        Assert.Equal("***\n", lender.Agent.Read($".swarm/logs/{id}/0.1.out"));
    }

    [RequiresTool("nats-server", "podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task A_container_runs_on_a_worker_with_copies()
    {
        using TempFolder folder = new();
        await using LendingAgent lender = await LendingAgent.StartAsync(
            (_, options) => options with { Execution = PrivatePodman.OptionsIn(folder) });
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, $"{lender.Agent.Options.Fabric.Root}/i.tar");
        await lender.AddAsync();

        CampaignId id = await lender.SubmitAsync(
            Spec("shell", ["sh", "-c", "echo $(ls /bin) > x"], "x", ("container", "a://i.tar")).Reads("a://i.tar"));

        Assert.Equal("cat head ls sh sleep tail\n", await lender.ResultAsync(id, "make/x"));
    }

    private static async Task RunAllAsync(bool copies)
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await lender.AddAsync(copies, gpus: 2);
        Directory.CreateDirectory($"{lender.Agent.Options.Fabric.Root}/ref/sub");
        File.WriteAllText($"{lender.Agent.Options.Fabric.Root}/ref/sub/g", "genome\n");
        const string Make = "mkdir -p d/empty; seq 99999 > t; ln -s $PWD/t d/big; : > 'd/ä b'; "
            + "echo 'echo ran' > d/tool; chmod +x d/tool; for i in $(seq 1200); do echo $i > d/n$i; done";
        const string Read = "{ wc -l < d/big; d/tool; ls -d d/empty d/*\\ b; cat d/n* | wc -l; } > x";
        (ActivitySpec Spec, string Path, string Expected)[] cases =
        [
            (Sh("make", Make, "d"), "d/n7", "7\n"),
            (Sh("read", Read, "x").Reads("activity://make"), "x", "99999\nran\nd/empty\nd/ä b\n1200\n"),
            (Sh("pipe", "wc -l", "x").Reads("activity://make/d/big") with
            {
                StandardInput = "big", StandardOutput = "x",
            }, "x", "99999\n"),
            (Sh("glob", "for i in $(seq 50); do echo $i > $i.csv; done")
                with { OutputPatterns = [new("*.csv", false)] },
                "50.csv", "50\n"),
            (Sh("count", "ls *.csv | wc -l > x", "x").Reads("activity://glob"), "x", "50\n"),
            (Sh("ref", "cat ref/sub/g > x", "x") with
            {
                Inputs = [new ActivityInput(DataRef.Parse("a://ref"), "ref") { IsReadOnly = true }],
            }, "x", "genome\n"),
            (Sh("gpu", "echo $CUDA_VISIBLE_DEVICES ${SWARM_WORKER:+w} > x", "x") with { Resources = new(1000, 0, 2) },
                "x", "0,1 w\n"),
            (Sh("folder", "echo linked > @outputdir/x", "x"), "x", "linked\n"),
            (Sh("late", "(sleep 0.3; echo late) > x &", "x"), "x", "late\n"),
            (Sh("place", "echo there > placed; echo $(dirname $PWD | grep -c scratch) > x", "x", "a://placed"),
                "x", copies ? "1\n" : "0\n"),
            (Spec("python", ["-c", "import sys; open(sys.argv[1], 'w').write('py')", "@outputdir/x"], "x")
                with { Name = "script" }, "x", "py"),
            (FunctionPluginTests.CallAt("a", lender.Agent.Options.Fabric.Root), "result.json", "10\n"),
            (Spec("map", ["sh", "-c", "echo $SWARM_ELEMENT >> x"], "x", ("count", "3")) with { Name = "each" },
                "x", "0\n1\n2\n"),
        ];

        CampaignId id = await lender.SubmitAsync([.. cases.Select(one => one.Spec)]);

        foreach ((ActivitySpec spec, string path, string expected) in cases)
        {
            Assert.Equal((spec.Name, expected), (spec.Name, await lender.ResultAsync(id, $"{spec.Name}/{path}")));
        }

        Assert.Equal("there\n", lender.Agent.Read("placed"));
        await RunFailuresAsync(lender);
    }

    private static async Task RunFailuresAsync(LendingAgent lender)
    {
        (ActivitySpec Spec, string Says)[] cases =
        [
            (Sh("exit", "echo oops >&2; exit 3"), "oops"),
            (Sh("typo", "touch result", "x"), "it created 'result'"),
            (Sh("link", "ln -s /etc/passwd x", "x"), "leads out"),
            (Sh("where", "false"), "from worker"),
            (Sh("pipe", "mkfifo x", "x") with { OptionalOutputs = [DataRef.Parse("x")] }, "remove it"),
            (Sh("name", "touch a.t $(printf '\\351.t')") with { OutputPatterns = [new("*.t", false)] }, "not UTF-8"),
            (Sh("slow", "sleep 60") with { TimeLimit = TimeSpan.FromSeconds(1) }, "limit"),
            (Sh("says", "echo FATAL") with { FailurePatterns = ["FAT.L"] }, @"'FAT.L':\nFATAL"),
            (Sh("large", "head -c 400M /dev/zero | sort; sleep 5") with { Resources = new(1000, 32 << 20) }, "memory"),
        ];
        foreach ((ActivitySpec spec, string says) in cases)
        {
            CampaignId id = await lender.SubmitAsync(spec);
            Assert.Equal(ActivityState.Failed, (await lender.Agent.WaitForEndAsync(id)).State);
            var shown = await lender.Agent.ShowAsync(new Protocol.V1.ShowCampaignRequest { Campaign = id.Text });
            Assert.Contains(says, $"{shown}", StringComparison.Ordinal);
        }
    }
}
