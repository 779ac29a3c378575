using System.Text;
using System.Text.Json;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk.Formats;
using Swarm.Simulation.Scheduling;
using Swarm.UnitTests.Sdk;
using Xunit;
using ActivityState = Swarm.Protocol.V1.ActivityState;
using Digest = Swarm.Model.Digest;
using OutputFile = Swarm.Model.OutputFile;

namespace Swarm.UnitTests.Cli;

/// <summary>Running, planning, validating and exporting WfFormat instances from the command line.</summary>
public sealed class WorkflowFileTests : IAsyncLifetime
{
    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Fact]
    public async Task An_instance_runs_as_a_campaign()
    {
        string file = Write(Workflows.Draw("fork-join", 12, new WorkflowLoad(10, 1000), 1));
        _agent.Campaign.Summary.State = ActivityState.Completed;
        _agent.Changes.Add(new CampaignChange { Number = 1, Activity = -1, State = ActivityState.Completed });
        CliRunner swarm = new();

        int code = await swarm.RunAsync(
            "campaign", "run", file, "--time-scale", "0.5", "--id", "replayed", "-a", _agent.Socket);

        Assert.Equal(0, code);
        Assert.True(_agent.Submitted.TryDequeue(out SubmitRequest? sent));
        CampaignGraph graph = CampaignCodec.Decode(sent.Campaign.Memory);
        Assert.Equal("replayed", graph.Id.Text);
        Assert.Equal(12, graph.Activities.Count);
        Assert.All(graph.Activities, activity => Assert.Equal("noop", activity.Plugin));
        Assert.Contains("1 files come from outside", swarm.Error);
    }

    [Fact]
    public async Task A_nextflow_instance_runs_by_ids_and_paths_with_scaled_sizes_and_without_its_needs()
    {
        static string Task(string id, string name, string links, params string[] files) => $$"""
            { "name": "{{name}}", "id": "{{id}}", "type": "compute", {{links}}, "runtimeInSeconds": 1,
              "command": { "program": "<composite>", "arguments": "one\nscript" }, "memoryInBytes": 999999999999,
              "inputFilesBytes": 1, "outputFilesBytes": 1, "files": [{{string.Join(',', files)}}] }
            """;
        static string Use(string link, string path) =>
            $$"""{ "link": "{{link}}", "name": "r.txt", "path": "{{path}}", "sizeInBytes": 100 }""";
        string file = Path.Combine(_agent.Folder.FullName, "nextflow.json");
        await File.WriteAllTextAsync(
            file,
            $$"""
            { "name": "n", "schemaVersion": "1.4", "author": { "name": "a" }, "wms": { "name": "Nextflow", "url": "u" },
              "workflow": { "repo": "r", "runName": "x", "tasks": [
                {{Task("7", "QC", "\"children\": [\"SUM\", \"NEVER_RAN\"]", Use("output", "/a/"), Use("output", "/a/"))}},
                {{Task("8", "QC", "\"children\": [\"SUM\"]", Use("output", "/b/"))}},
                {{Task("9", "SUM", "\"parents\": [\"QC\"]", Use("input", "/a/"), Use("input", "/b/"), Use("output", "/b/"))}} ] } }
            """,
            Encoding.Unicode);
        CliRunner swarm = new();

        int code = await swarm.RunAsync(
            "campaign", "run", file, "--size-scale", "0.1", "--ignore-needs", "--detach", "-a", _agent.Socket);

        Assert.True(code == 0, swarm.Error);
        CampaignGraph graph = CampaignCodec.Decode(Assert.Single(_agent.Submitted).Campaign.Memory);
        Assert.Equal(["7", "8", "9"], graph.Activities.Select(activity => activity.Name));
        Assert.Equal([0, 1], graph.Parents(2).ToArray());
        Assert.Equal("10", graph.Activities[0].Options["bytes"]);
        Assert.All(graph.Activities, activity => Assert.Equal(0, activity.Resources.MemoryBytes));
        Assert.DoesNotContain("not read", swarm.Error);
        Assert.Equal(["QC", "QC", "SUM"], graph.Activities.Select(activity => activity.Step));
    }

    [Theory]
    [InlineData("Nextflow", "RNA.FASTQC_2", "RNA.FASTQC_2")]
    [InlineData("nextflow", "RNA:FASTQC (liver/1)", "RNA:FASTQC")]
    [InlineData("Nextflow", "RNA:BWA_MEM__liver__1.fq__ID0000016", "RNA:BWA_MEM")]
    [InlineData("Nextflow", "RNA:MULTIQC_ID0000017", "RNA:MULTIQC")]
    [InlineData("Nextflow", "a/b", null)]
    [InlineData("Pegasus", "mProject_ID0000001", null)]
    public async Task A_nextflow_task_has_its_process_as_step_and_may_repeat_an_output(
        string system, string name, string? step)
    {
        byte[] document = Encoding.UTF8.GetBytes($$"""
            { "name": "n", "schemaVersion": "1.6", "runtimeSystem": { "name": "{{system}}" }, "workflow": {
              "specification": { "tasks": [{ "id": "7", "name": "{{name}}", "outputFiles": ["r", "r"] }] } } }
            """);

        var frozen = await new WfFormatImporter(new WfFormatOptions())
            .Import(document, Path.Combine(_agent.Folder.FullName, "n.json")).Campaign.FreezeAsync(default);

        Assert.Equal(step, Assert.Single(frozen.Graph.Activities).Step);
        Assert.False(frozen.IsPipeline);
    }

    [Theory]
    [InlineData("[", 100_000, "more than 64 levels")]
    [InlineData("0,", 10_000_000, "more than 10000000 values")]
    public void An_instance_past_a_limit_is_refused(string piece, int count, string limit)
    {
        byte[] document = Encoding.UTF8.GetBytes(new StringBuilder("[").Insert(1, piece, count).ToString());

        Assert.Contains(limit, Assert.Throws<CampaignInvalidException>(() => WfFormatImporter.Read(document)).Message);
    }

    [Fact]
    public async Task An_instance_is_planned()
    {
        string file = Write(Workflows.Draw("chain", 3, new WorkflowLoad(10, 1000), 1));
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("campaign", "plan", file, "-a", _agent.Socket, "-o", "quiet"));
        Assert.Equal(["step0_00000", "step1_00001", "step2_00002"], swarm.Output.Split('\n')[..3]);
    }

    [Fact]
    public async Task Without_any_agent_a_plan_has_the_waves_and_the_same_keys()
    {
        string file = Write(Workflows.Draw("chain", 3, new WorkflowLoad(10, 1000), 1));
        CliRunner alone = new(("HOME", _agent.Folder.FullName));
        CliRunner asked = new(("SWARM_AGENT", _agent.Socket));

        Assert.Equal(0, await alone.RunAsync("campaign", "plan", file, "-o", "json"));
        Assert.Equal(0, await asked.RunAsync("campaign", "plan", file, "-o", "json"));

        JsonElement plan = JsonElement.Parse(alone.Output);
        JsonElement full = JsonElement.Parse(asked.Output);
        Assert.Equal(
            [0, 1, 2],
            plan.GetProperty("activities").EnumerateArray().Select(one => one.GetProperty("wave").GetInt32()));
        Assert.False(plan.GetProperty("placementChecked").GetBoolean());
        Assert.True(full.GetProperty("placementChecked").GetBoolean());
        Assert.Contains("were not checked", alone.Error);
        Assert.Equal(KeysOf(full), KeysOf(plan));
        Assert.Subset(KeysOf(plan.GetProperty("activities")[0]), KeysOf(full.GetProperty("activities")[0]));

        static HashSet<string> KeysOf(JsonElement item) => [.. item.EnumerateObject().Select(key => key.Name)];
    }

    [Fact]
    public async Task A_plan_for_a_named_agent_that_does_not_answer_is_exit_3()
    {
        string file = Write(Workflows.Draw("chain", 3, new WorkflowLoad(10, 1000), 1));
        CliRunner swarm = new(("HOME", _agent.Folder.FullName), ("SWARM_AGENT", "absent"));

        Assert.Equal(3, await swarm.RunAsync("campaign", "plan", file));
    }

    [Theory]
    [InlineData("{}", "not in a known workflow format (WfFormat)")]
    [InlineData("{\"schemaVersion\": \"1.5\"}", "$ (line 1, column 1): 'name' is missing; add it")]
    public async Task A_bad_document_is_exit_2_with_every_problem(string text, string expected)
    {
        string file = Path.Combine(_agent.Folder.FullName, "bad.json");
        await File.WriteAllTextAsync(file, text);
        CliRunner swarm = new();

        Assert.Equal(2, await swarm.RunAsync("campaign", "run", file, "-a", _agent.Socket));
        Assert.Contains(expected, swarm.Error);
        Assert.Empty(_agent.Submitted);
    }

    [Theory]
    [InlineData("1.4")]
    [InlineData("1.5")]
    public async Task A_campaign_is_written_as_an_instance(string version)
    {
        SetUpTwoActivities();
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("campaign", "export", "--schema", version, "-a", _agent.Socket));

        WfInstance written = WfFormatImporter.Read(Encoding.UTF8.GetBytes(swarm.Output));
        Assert.Equal("mosaic", written.Name);
        Assert.Equal(9, written.MakespanSeconds);
        Assert.Equal(["take_m17", "shrink"], written.Tasks.Select(task => task.Id));
        Assert.Equal(["camera", "convert"], written.Tasks.Select(task => task.Name));
        Assert.Equal([2.5, null], written.Tasks.Select(task => task.RuntimeSeconds));
        Assert.Equal(DateTimeOffset.UnixEpoch.AddSeconds(4.5), written.Tasks[0].ExecutedAt);
        Assert.Equal(["take_m17"], written.Tasks[1].Parents);
        Assert.Equal(["take_m17.images_1.fits", "B___flat.fits"], written.Tasks[1].Inputs);
        Assert.Equal("/usr/bin/camera", written.Tasks[0].Program);
        Assert.Equal(["--on"], written.Tasks[0].Arguments);
        Assert.Equal(["hpc"], written.Tasks[0].Machines);
        Assert.Equal([new WfMachine("hpc", 8, null, 1 << 30)], written.Machines);
        Assert.Equal(
            [("B___flat.fits", 0L), ("take_m17.images_1.fits", 77L), ("take_m17.log", 5L)],
            written.Files.Select(file => (file.Id, file.SizeBytes)).Order());
        Assert.Contains("1 activities have not succeeded", swarm.Error);
    }

    private void SetUpTwoActivities()
    {
        ActivitySummary take = new()
        {
            Index = 0,
            Name = "take m17",
            Plugin = "shell",
            State = ActivityState.Completed,
            Agent = "hpc",
            RanMicros = 2_500_000,
        };
        ActivitySummary shrink = new()
        {
            Index = 1,
            Name = "shrink",
            Plugin = "shell",
            State = ActivityState.Failed,
            Parents = { 0 },
        };
        _agent.Campaign = new ShowCampaignReply
        {
            Summary = new CampaignSummary
            {
                Id = "c1",
                Name = "mosaic",
                State = ActivityState.Failed,
                Activities = 2,
                SubmittedMicros = 1_000_000,
                EndedMicros = 10_000_000,
            },
            Activities = { take, shrink },
        };
        _agent.Activities["take m17"] = new ActivityReply
        {
            Summary = take,
            Command = { "/usr/bin/camera", "--on" },
            Outputs = { OutputOf("images/1.fits", 77) },
            NextOutputs = 1000,
            History =
            {
                new CampaignChange { Number = 5, State = ActivityState.Completed, BrokerMicros = 7_000_000 },
            },
        };
        _agent.Activities["take m17+1000"] = new ActivityReply { Outputs = { OutputOf("log", 5) } };
        _agent.Activities["shrink"] = new ActivityReply
        {
            Summary = shrink,
            Command = { "convert" },
            Inputs = { "activity://take%20m17/images", "B://flat.fits" },
        };
        Swarm.Protocol.V1.Resources offered = ModelCodec.Encode(new Swarm.Model.Resources(8000, 1 << 30));
        _agent.Agents = new ListAgentsReply
        {
            Agents =
            {
                new AgentEntry { Agent = "hpc", Offered = offered },
                new AgentEntry { Agent = "idle", Offered = offered },
            },
        };
    }

    private static PublishedOutput OutputOf(string path, long bytes) => new()
    {
        Activity = "take m17",
        Agent = "hpc",
        File = ModelCodec.Encode(new OutputFile(path, bytes, Digest.Of("x"u8), false)),
    };

    private string Write(WfInstance instance)
    {
        string path = Path.Combine(_agent.Folder.FullName, "workflow.json");
        using FileStream file = File.Create(path);
        WfFormatWriter.Write(instance, WfVersion.V15, file);
        return path;
    }
}
