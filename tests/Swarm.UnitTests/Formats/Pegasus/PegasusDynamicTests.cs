using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Outputs;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Hooks, and sub-workflows that a job writes.</summary>
public sealed class PegasusDynamicTests : IDisposable
{
    private const string Outer = """
        replicaCatalog:
          replicas:
          - {lfn: table, pfns: [{pfn: 'https://one.example/t'}, {pfn: 'https://two.example/t'}]}
          - {lfn: 'r.*', regex: true, pfns: [{pfn: 'https://one.example/[0]'}]}
          - {lfn: unused, pfns: [{pfn: gone}]}
        transformationCatalog:
          transformations: [{name: own, sites: [{name: local, type: stageable, pfn: own.sh}]}]
        jobs:
        - {id: a, name: tool, stdout: inner.yml, stderr: x}
        - {id: s, type: pegasusWorkflow, file: inner.yml, uses: [{lfn: x, type: input}, {lfn: y, type: output}]}
        - {id: b, name: tool, stdin: y}
        """;

    private readonly WorkflowFolder _folder = new();

    public PegasusDynamicTests() => _folder.Write("own.sh", "#!/bin/sh");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Hooks_become_activities_whose_commands_no_shell_interprets()
    {
        CampaignGraph graph = _folder.Import("""
            hooks: {shell: [{_on: error, cmd: "mail -s 'a b'; $X"}, {_on: never, cmd: x},
                            {_on: start, cmd: "echo 'open"}]}
            transformationCatalog:
              transformations: [{name: t, hooks: {shell: [{_on: start, cmd: one}]}, sites: [{name: s, pfn: /t}]}]
            jobs: [{id: a, name: t, hooks: {shell: [{_on: end, cmd: two}]}}]
            """);

        Assert.Equal(
            ["Success t_a two", "Failure t_a two", "Start t_a one", "Failure  mail|-s|a b;|$X"],
            graph.Activities.Skip(1)
                .Select(one => $"{one.Hook!.On} {one.Hook.Target} {string.Join('|', one.Arguments)}"));
        _folder.AssertWarnings("workflow.yml:4: a hook is ignored: its command is blank or has an unclosed quote");
    }

    [Fact]
    public void The_hooks_of_a_sub_workflow_follow_its_start_its_end_and_the_failure_of_any_job()
    {
        _folder.WriteWorkflow("hooks: {shell: [{_on: all, cmd: x}]}\njobs: [{id: i, name: tool}]", "inner.yml");

        CampaignGraph graph = _folder.Import("jobs: [{id: s, type: pegasusWorkflow, file: inner.yml}]");

        Assert.Equal(
            [
                new(HookEvent.Start, "start_subworkflow_s"),
                new(HookEvent.Failure, "tool_i.s"),
                new(HookEvent.Success, "subworkflow_s"),
            ],
            graph.Activities.Select(one => one.Hook).OfType<ActivityHook>());
    }

    [Fact]
    public void A_generated_sub_workflow_uses_the_outer_files_and_catalogs_and_can_generate_another()
    {
        CampaignGraph graph = Grow(_folder.Import(Outer), "subworkflow_s", "inner.yml", """
            jobs:
            - {id: a, name: tool, stdin: x, stdout: deep.yml}
            - {id: d, type: pegasusWorkflow, file: deep.yml, uses: [{lfn: y, type: output}]}
            """);
        graph = Grow(
            graph, "subworkflow_s.subworkflow_d", "deep.yml", "jobs: [{id: z, name: own, stdin: table, stdout: y}]");

        Assert.Equal(
            "activity://tool_a/x",
            graph.Activities.Single(one => one.StandardOutput == "deep.yml").Inputs.Single().Ref.ToString());
        ActivitySpec last = graph.Activities.Single(one => one.StandardOutput == "y");
        Assert.Equal(["https://one.example/t", "own"], last.Inputs.Select(input => input.Ref.ToString()));
        Assert.Equal(
            ("subworkflow_s.subworkflow_d.own_z", false, 1), (last.Name, last.IsIntermediate, last.Inputs[0].Mirrors.Count));
    }

    [Theory]
    [InlineData("scp://far/out", "sftp://far/out")]
    [InlineData("webdavs://far/out", "url:webdavs://far/out")]
    public void Generated_sub_workflows_of_any_depth_upload_their_outputs(string server, string folder)
    {
        const string Option = "context";
        _folder.Write("sites.yml", $$"""
            pegasus: '5.0'
            sites:
            - name: far
              directories: [{type: sharedStorage, path: /out, fileServers: [{url: '{{server}}', operation: all}]}]
            """);
        PegasusImporter importer = new(new() { FollowsPlanner = true }, _ => null);
        var frozen = importer.Import(_folder.WriteWorkflow(Outer), CampaignId.New(), CancellationToken.None);
        OutputPlan plan = importer.Outputs!.Plan(new("/default", "run") { Sites = ["far"], CanUpload = true });

        CampaignGraph graph = Grow(OutputUploads.AddTo(frozen, plan).Graph, "subworkflow_s", "inner.yml", """
            jobs:
            - {id: a, name: tool, stdout: deep.yml, uses: [{lfn: kept, type: output, stageOut: false}]}
            - {id: d, type: pegasusWorkflow, file: deep.yml, uses: [{lfn: y, type: output}]}
            """, Option);
        graph = Grow(graph, "subworkflow_s.subworkflow_d", "deep.yml", """
            jobs: [{id: z, name: tool, stdout: y, uses: [{lfn: d/e, type: output}]}]
            """, Option);

        Assert.Equal(
            ["d/e", "deep.yml", "inner.yml", "x", "y"],
            graph.Activities.SelectMany(one => one.Outputs).OfType<DataRef.Uri>()
                .Select(url => $"{url}".Replace($"{folder}/", "", StringComparison.Ordinal)).Order());
    }

    [Fact]
    public void A_generated_sub_workflow_cannot_read_what_the_owner_did_not_sign_for()
    {
        CampaignGraph graph = _folder.Import(Outer);
        string Refusal(string copies) =>
            Assert.ThrowsAny<SwarmException>(() => Grow(graph, "subworkflow_s", "inner.yml", $$"""
            replicaCatalog: {replicas: [{lfn: in, pfns: [{{copies}}]}]}
            jobs: [{id: z, name: tool, stdin: in, stdout: y}]
            """)).Message;

        Assert.Contains("was not sent with the campaign", Refusal("{pfn: /data/in}"));
        Assert.Contains("'https://three.example/t'", Refusal("{pfn: 'https://three.example/t'}"));
        Assert.Contains(
            "'https://three.example/t'", Refusal("{pfn: 'https://one.example/t'}, {pfn: 'https://three.example/t'}"));
    }

    [Theory]
    [InlineData("local")]
    [InlineData("hpc")]
    public void A_generated_sub_workflow_reads_the_folders_that_a_property_lists_and_no_others(string site)
    {
        _folder.Write("pegasus.properties", "swarm.generated.reads = /data/kept/, https://three.example");
        CampaignGraph graph = _folder.Import(Outer);
        CampaignGraph Reading(string path) => Grow(graph, "subworkflow_s", "inner.yml", $$"""
            replicaCatalog: {replicas: [{lfn: in, pfns: [{site: {{site}}, pfn: '{{path}}'}]}]}
            jobs: [{id: z, name: tool, stdin: in, stdout: y}]
            """);

        ActivitySpec job = Reading("file:///data/kept/in").Activities.Single(one => one.StandardInput == "in");
        string refusal = Assert.ThrowsAny<SwarmException>(() => Reading("/data/kept2/in")).Message;

        Assert.Equal("file:///data/kept/in", job.Inputs.Single().Ref.ToString());
        Assert.Contains("the property swarm.generated.reads", PegasusTerms.For(graph, refusal));
    }

    [Theory]
    [InlineData("/")]
    [InlineData("file:///")]
    [InlineData("/data/..")]
    public void That_property_cannot_open_all_files(string root)
    {
        _folder.Write("pegasus.properties", $"swarm.generated.reads = {root}");

        _folder.AssertErrors(Outer, $"pegasus.properties:1: '{root}' is not a folder or URL");
    }

    [Theory]
    [InlineData("file: OTHER")]
    [InlineData("file: ../other.yml")]
    [InlineData("file: empty.yml, arguments: [--conf, OTHER]")]
    [InlineData("file: empty.yml, arguments: [-Dpegasus.catalog.replica.file=OTHER]")]
    public void A_generated_sub_workflow_cannot_read_the_agents_other_files(string keys)
    {
        CampaignGraph graph = _folder.Import(Outer);
        _folder.WriteWorkflow("jobs: [{id: z, name: private-word}]", "other.yml");
        _folder.WriteWorkflow("jobs: [{id: z, name: tool, stdout: y}]", "agent/empty.yml");
        string job = keys.Replace("OTHER", _folder.PathOf("other.yml"), StringComparison.Ordinal);

        string message = Assert.ThrowsAny<SwarmException>(
            () => Grow(graph, "subworkflow_s", "inner.yml", $"jobs: [{{id: d, type: pegasusWorkflow, {job}}}]"))
            .Message;

        Assert.Contains("reads only the inputs of its job", message);
        Assert.DoesNotContain("private-word", message);
    }

    // Does what the converting activity and the generator do.
    private CampaignGraph Grow(
        CampaignGraph graph, string join, string file, string workflow, string option = "context")
    {
        _folder.WriteWorkflow(workflow, $"agent/{file}");
        ActivitySpec converter = graph.Activities.Single(one => one.Plugin == "pegasus" && one.Arguments[0] == file);
        Inheritance outer = Inheritance.Parse(converter.Options[option]);
        SubCampaign converted = new PegasusImporter(outer.Options, _ => null)
            .ImportGenerated(outer, _folder.PathOf("agent"), CancellationToken.None);
        Assert.True(graph.TryFind(Expansion.GeneratorOf(join), out int generator));
        return Expander.Grow(
            graph, generator, new ExpansionResult([], SubCampaignFile.Parse(SubCampaignFile.Write(converted))));
    }
}
