using System.Text;
using Swarm.Agent.Platform;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>
/// Resumed campaigns and repeatable activities on full agents. Each run appends its name to a journal.
/// </summary>
public sealed class ResumeTests : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = new();

    private string Journal => _folder.Below("journal");

    public void Dispose() => _folder.Dispose();

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task After_a_script_is_fixed_only_its_activity_runs()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        ActivitySpec[] steps =
        [
            Step("sim1", "echo 1 > v", "v") with { Placement = new("alpha") },
            Step("sim2", "mkdir v; seq 30 | xargs -I N sh -c 'echo 2 > v/N'", "v") with { Placement = new("beta") },
            Step("plot", "sh plot.sh", "all").Reads("plot.sh") with { Placement = new("alpha") },
        ];
        steps[2] = steps[2] with
        {
            Inputs =
            [
                .. steps[2].Inputs,
                new(DataRef.Parse("activity://sim1/v"), "a"),
                new(DataRef.Parse("activity://sim2/v"), "b"),
            ],
        };
        CampaignQueries broken = await alpha.RunAsync(Graph(null, [await PutAsync(alpha, "cta a b/7 > all")], steps));
        Assert.Equal(ActivityState.Failed, broken.State);
        Assert.Equal(["plot", "sim1", "sim2"], TakeRuns());

        CarriedFile script = await PutAsync(alpha, "cat a b/7 > all");
        CampaignQueries second = await alpha.RunAsync(Graph(broken, [script], steps));

        Assert.Equal(["plot"], TakeRuns());
        Assert.Equal("1\n2\n", alpha.Read($"campaigns/{second.Graph.Id}/plot/all"));
        Assert.Equal($"it failed in {broken.Graph.Id}, and the file 'plot.sh' changed", second.Activity(2).RerunReason);
        await swarm["beta"].WaitForEndAsync(second.Graph.Id);
        Assert.Equal("2\n", swarm["beta"].Read($"campaigns/{second.Graph.Id}/sim2/v/30"));

        // Alpha has read the outputs of beta, so they outlive it.
        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        CampaignGraph third = Graph(second, [script], steps);
        await alpha.SubmitAsync(third, allowUnplaceable: true);
        Assert.Equal(ActivityState.Completed, (await alpha.WaitForEndAsync(third.Id)).State);
        Assert.Empty(TakeRuns());
        Assert.Equal("2\n", alpha.Read($"campaigns/{third.Id}/sim2/v/30"));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Outside_inputs_and_stored_outputs_are_checked_again()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        string root = alpha.Options.Fabric.Root;
        File.WriteAllText($"{root}/same", "same");
        File.WriteAllText($"{root}/edited", "old");
        ActivitySpec[] steps =
        [
            Step("local", "cat edited > x", "x").Reads("alpha://same", "alpha://edited")
                with { Placement = new("alpha") },
            Step("remote", "cat edited > x", "x").Reads("alpha://edited") with { Placement = new("beta") },
            Step("kept", "cat same same > x", "x").Reads("alpha://same") with { Placement = new("beta") },
            Step("lost", "echo lost > x", "x") with { Placement = new("alpha") },
        ];
        CampaignQueries first = await alpha.RunAsync(Graph(null, [], steps));
        TakeRuns();
        DateTime written = File.GetLastWriteTimeUtc($"{root}/edited");
        File.WriteAllText($"{root}/edited", "new");
        File.SetLastWriteTimeUtc($"{root}/edited", written);
        File.WriteAllText($"{root}/same", "same");
        FolderRemoval.Remove(alpha.Store.Folders.Content);
        Directory.CreateDirectory(alpha.Store.Folders.Content);
        FolderRemoval.Remove(alpha.Store.Folders.Campaign(first.Graph.Id));

        CampaignQueries second = await alpha.RunAsync(Graph(first, [], steps));

        Assert.Equal(["local", "lost", "remote"], TakeRuns());
        Assert.Equal(
            ["the input 'edited' changed", "the input 'edited' changed", "", "no agent holds its outputs any more"],
            Enumerable.Range(0, 4).Select(i => second.Activity(i).RerunReason));
        Assert.Equal("new", alpha.Read($"campaigns/{second.Graph.Id}/local/x"));
    }

    [RequiresTool("nats-server")]
    public async Task A_repeatable_result_is_reused_while_all_cores_of_its_producer_are_busy()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        ActivitySpec sample = Step("sample", "echo 1 > v", "v") with { IsRepeatable = true };
        await alpha.RunAsync(Graph(null, [], sample with { Placement = new("beta") }));
        TakeRuns();
        ActivitySpec busy = Step("busy", "sleep 600") with { Placement = new("beta"), Resources = new Resources(2000) };
        await alpha.SubmitAsync(Graph(null, [], busy));
        await Until.HoldsAsync(
            () => File.Exists(Journal) && File.ReadAllText(Journal) == "busy\n", s_limit, "beta is busy");

        CampaignQueries second = await alpha.RunAsync(Graph(null, [], sample, Step("more", "echo 2 > v", "v")));

        Assert.Equal(["busy", "more"], TakeRuns());
        Assert.True(second.Activity(0).IsReused);
        await alpha.RunAsync(Graph(null, [], sample with { Placement = new("alpha") }));
        Assert.Equal(["sample"], TakeRuns());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_resumed_array_runs_only_its_failed_elements_unless_it_has_changed_or_is_forced()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        string line = $"echo {{n}} >> '{Journal}'; [ {{n}} != 20 ] || [ $SWARM_MEMORY_MIB = 300 ] || exit 1; "
            + "mkdir -p out; echo {n} > out/{n}";
        ActivitySpec sweep = Step("sweep", "", "out") with
        {
            Plugin = "map",
            Arguments = ["sh", "-c", line],
            Options = new Dictionary<string, string> { ["each"] = "n\n10\n20\n30", ["continue"] = "yes" },
        };
        ActivitySpec edited = sweep with { Environment = new Dictionary<string, string> { ["EDITED"] = "1" } };
        (ActivitySpec Step, string Runs)[] rounds =
        [
            (sweep, "10 20 30"),
            (sweep, "20"),
            (edited, "10 20 30"),
            (edited with { IsForced = true }, "10 20 30"),
            (edited with { Resources = new Resources(1000, 300 << 20) }, "20"),
        ];

        CampaignQueries? last = null;
        foreach ((ActivitySpec step, string runs) in rounds)
        {
            last = await alpha.RunAsync(Graph(last, [], step));

            Assert.Equal(runs, string.Join(' ', TakeRuns()));
            Assert.Matches(last.State == ActivityState.Failed ? @"failed: 1 \[n=20] " : "^$", last.RootCauseMessage);
        }

        Assert.Equal("10\n", alpha.Read($"campaigns/{last!.Graph.Id}/sweep/out/10"));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_canceled_array_is_continued_once_its_elements_have_ended()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options =>
            options with { Execution = options.Execution with { KillGrace = TimeSpan.FromMinutes(1) } };
        LiveAgent alpha = await swarm.AddAsync("alpha");

        // The second element is slow to stop, and the other step fails once that element runs.
        string line = $"echo {{index}} >> '{Journal}'; mkdir -p out; echo {{index}} > out/{{index}}; "
            + $"[ {{index}} = 0 ] || [ -e '{Journal}.began' ] || {{ trap \"sleep 1; echo end >> '{Journal}'; exit\" "
            + $"TERM; touch '{Journal}.began'; sleep 300 & wait; }}";
        ActivitySpec sweep = Step("sweep", "", "out") with
        {
            Plugin = "map",
            Arguments = ["sh", "-c", line],
            Resources = new Resources(100),
            Options = new Dictionary<string, string> { ["count"] = "2", ["continue"] = "yes" },
        };
        ActivitySpec other = new()
        {
            Name = "other",
            Plugin = "shell",
            Arguments = ["sh", "-c", $"until [ -e '{Journal}.began' ]; do sleep 0.05; done; exit 1"],
            Resources = new Resources(100),
        };
        CampaignQueries stopped = await alpha.RunAsync(CampaignGraph.Create(
            CampaignId.New(), "test", [sweep, other], [], new CampaignSettings { StopAfterFailures = 1 }));
        Assert.Equal(ActivityState.Canceled, stopped.Activity(0).State);

        CampaignQueries resumed = await alpha.RunAsync(Graph(stopped, [], sweep));

        Assert.Equal(["0", "1", "end", "1"], File.ReadAllLines(Journal));
        Assert.Equal("0\n", alpha.Read($"campaigns/{resumed.Graph.Id}/sweep/out/0"));
    }

    [RequiresTool("nats-server")]
    public async Task A_repeatable_result_with_a_warning_is_not_reused()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        ActivitySpec sample = Step("sample", "echo 1 > v; sleep 300 & true", "v") with { IsRepeatable = true };

        await swarm["alpha"].RunAsync(Graph(null, [], sample));
        await swarm["alpha"].RunAsync(Graph(null, [], sample));

        Assert.Equal(["sample", "sample"], TakeRuns());
    }

    private static CampaignGraph Graph(CampaignQueries? resumes, CarriedFile[] files, params ActivitySpec[] steps) =>
        CampaignGraph.Create(
            CampaignId.New(), "test", steps, files, new CampaignSettings { ResumeFrom = resumes?.Graph.Id });

    private static async Task<CarriedFile> PutAsync(LiveAgent agent, string script)
    {
        byte[] content = Encoding.UTF8.GetBytes(script);
        await agent.PutAsync(content);
        return new CarriedFile("plot.sh", content.Length, Digest.Of(content), false);
    }

    private ActivitySpec Step(string name, string line, params string[] outputs) =>
        Orders.Sh(name, $"echo {name} >> '{Journal}'; {line}", outputs);

    private string[] TakeRuns()
    {
        string[] runs = File.Exists(Journal) ? [.. File.ReadAllLines(Journal).Order(StringComparer.Ordinal)] : [];
        File.Delete(Journal);
        return runs;
    }
}
