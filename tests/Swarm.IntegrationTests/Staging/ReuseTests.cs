using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Movers;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Reuse of repeatable results, and removal of spent intermediate outputs.</summary>
public sealed class ReuseTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public ReuseTests() => _site = _net.Add("alpha");

    private string ExecutionLog => Path.Combine(_site.Root, "..", "witness");

    private int Runs => File.Exists(ExecutionLog) ? File.ReadAllLines(ExecutionLog).Length : 0;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task A_repeatable_activity_runs_once_for_the_same_inputs_and_is_published_in_every_campaign()
    {
        _site.Write("in", "1\n");
        ActivitySpec spec = Make().Reads("alpha://in") with { IsRepeatable = true };
        await _site.Succeed(Orders.Single(spec));
        RunOrder second = Orders.Single(spec);
        OutputManifest made = await _site.Succeed(second);

        Assert.Equal(1, Runs);
        Assert.Equal(30, made.Count);
        Assert.Equal("1\n", _site.Read($"campaigns/{second.Activity.Campaign}/make/d/7"));

        _site.Write("in", "2\n");
        await _site.Succeed(Orders.Single(spec));
        Assert.Equal(2, Runs);

        await _site.Succeed(Orders.Single(spec with { Environment = new Dictionary<string, string> { ["A"] = "b" } }));
        await _site.Succeed(Orders.Single(spec with { IsRepeatable = false }));
        Assert.Equal(4, Runs);
    }

    [Fact]
    public async Task A_result_that_was_refused_for_its_size_is_not_reused()
    {
        TestSite strict = _net.Add("beta", new() { MaxOutputBytes = 1 << 20 });
        ActivitySpec spec =
            Orders.Sh("make", "mkdir d; head -c 600K /dev/zero | tee d/a > d/b", "d") with { IsRepeatable = true };

        Assert.Equal(ErrorCode.OutputRejected, (await strict.Fail(Orders.Single(spec))).Code);
        Assert.Equal(ErrorCode.OutputRejected, (await strict.Fail(Orders.Single(spec))).Code);
    }

    [RequiresTool("/usr/bin/python3")]
    public async Task A_new_package_in_the_python_environment_causes_a_rerun()
    {
        string venv = Path.Combine(Path.GetDirectoryName(_site.Root)!, "venv");
        ToolDaemon.Run("/usr/bin/python3", "-m", "venv", "--without-pip", venv);
        // Debian has no conda, so this mimics its folders and its command line.
        string lab = PrefixOf(_site.WriteOutside(
            "conda/envs/lab/bin/python3", "#!/bin/sh\nexec /usr/bin/python3 \"$@\"\n"));
        string conda = _site.WriteOutside("conda/bin/conda", "#!/bin/sh\nshift 4; exec \"$@\"\n");
        string moved = PrefixOf(_site.WriteOutside("mamba/envs/moved/bin/python3", ""));
        Array.ForEach([$"{lab}/bin/python3", $"{moved}/bin/python3", conda], path => FileCalls.SetMode(path, 0x1ed));
        _site.Write("make.py", $"open('{ExecutionLog}', 'a').write('run\\n'); open('x', 'w').write('1')");

        int runs = 0;
        foreach ((string option, string value, string packages) in new[]
        {
            ("venv", venv, Directory.GetDirectories(venv, "site-packages", SearchOption.AllDirectories)[0]),
            ("conda", "lab", $"{lab}/conda-meta"),
            ("conda", "moved", $"{moved}/conda-meta"),
        })
        {
            Directory.CreateDirectory(packages);
            ActivitySpec spec = new ActivitySpec
            {
                Name = "make",
                Plugin = "python",
                Arguments = ["alpha://make.py"],
                Options = new Dictionary<string, string> { [option] = value },
                Environment = new Dictionary<string, string>
                {
                    ["PATH"] = $"{PrefixOf(conda)}/bin:/usr/bin:/bin",
                    ["MAMBA_ROOT_PREFIX"] = PrefixOf(moved),
                },
                Outputs = [DataRef.Parse("x")],
                IsRepeatable = true,
            }.Reads("alpha://make.py");
            await _site.Succeed(Orders.Single(spec));
            await _site.Succeed(Orders.Single(spec));
            Assert.Equal(runs + 1, Runs);

            Directory.CreateDirectory($"{packages}/numpy-2.0");
            await _site.Succeed(Orders.Single(spec));
            Assert.Equal(runs += 2, Runs);
        }
    }

    [Fact]
    public async Task A_result_that_is_no_longer_stored_is_recomputed()
    {
        _site.Write("in", "1\n");
        ActivitySpec spec = Make().Reads("alpha://in") with { IsRepeatable = true };
        await _site.Succeed(Orders.Single(spec));
        FolderRemoval.Remove(_site.Folders.Content);
        Directory.CreateDirectory(_site.Folders.Content);

        await _site.Succeed(Orders.Single(spec));

        Assert.Equal(2, Runs);
    }

    [Fact]
    public async Task An_intermediate_output_is_readable_unpublished_and_removed_when_spent()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "seq 100 > x", "x") with { IsIntermediate = true },
            Orders.Sh("use", "wc -l < x > n", "n").Reads("activity://make"));
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "make"));
        await _site.Succeed(Orders.Of(graph, "use", 1, ("make", _site.Agent, made)));
        Assert.Equal("100\n", _site.Read($"campaigns/{graph.Id}/use/n"));
        Assert.False(_site.Has($"campaigns/{graph.Id}/make"));

        _site.Needs.Needed = ContentNeeds.None with { HasIntermediates = true };
        Assert.Equal((0, 0L, true), await _site.Store.RemoveSpentAsync(TimeSpan.MaxValue, default));
        _site.Needs.Needed = ContentNeeds.None with { Spent = [made] };

        // What a pass has no time for is remembered when its campaign is archived.
        Assert.Equal((0, 0L, true), await _site.Store.RemoveSpentAsync(TimeSpan.Zero, default));
        Assert.True(_site.Store.IsDeletionBehind);
        _site.Needs.Needed = ContentNeeds.None;
        Assert.Equal((1, made.TotalBytes, false), await _site.Store.RemoveSpentAsync(TimeSpan.MaxValue, default));

        Assert.Null(_site.Store.SizeOf(made.Files![0].Digest));
        Assert.Equal("100\n", _site.Read($"campaigns/{graph.Id}/use/n"));
    }

    private static string PrefixOf(string program) => Path.GetDirectoryName(Path.GetDirectoryName(program))!;

    private ActivitySpec Make() => Orders.Sh(
        "make", $"echo run >> '{ExecutionLog}'; mkdir d; for i in $(seq 30); do cp in d/$i; done", "d");
}
