using System.Text;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.UnitTests.Cli;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>The syntax of Pegasus files, their deviations from the schema, and the importer's messages.</summary>
public sealed class PegasusReadingTests : IDisposable
{
    private const string OneJob = "jobs: [{id: a, name: tool}]";

    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Every_merge_key_counts_and_one_without_a_mapping_is_an_error()
    {
        CampaignGraph graph = _folder.Import("""
            x-first: &first {arguments: [one], stdout: out}
            x-second: &second {name: tool, stdout: other}
            jobs: [{<<: *first, <<: *second, id: a}]
            """);

        Assert.Equal(["/bin/tool", "one"], graph.Activities[0].Arguments);
        Assert.Equal("out", graph.Activities[0].StandardOutput);
        _folder.AssertErrors("jobs: [{<<: first, id: a, name: tool}]", "workflow.yml:3: '<<' merges 'first'");
    }

    [Fact]
    public void Files_that_fail_the_schema_but_not_the_parser_are_accepted()
    {
        _folder.Options = new() { KeepsWords = true };
        _folder.Write("in", "text");
        CampaignGraph graph = _folder.Import("""
            x-pegasus: {apiLang: python, createdOn: 03-03-23T23:09:21Z}
            siteCatalog: {sites: []}
            transformationCatalog: {transformations: []}
            replicaCatalog: {replicas: [{lfn: in, pfns: [{site: local, pfn: in}]}]}
            profiles: {env: {A: b, x-note: true}}
            jobDependencies: [{id: a}, {id: b, children: []}]
            jobs:
            - {id: a, name: tool, version: 1.0, stdin: in, arguments: &same [1.10, 007, null, "", no], uses: []}
            - {id: b, name: tool, arguments: *same, stdout: out, uses: [{lfn: out, type: output, size: 12}]}
            """);

        Assert.All(
            graph.Activities, one => Assert.Equal(["/bin/tool", "1.10", "007", "null", "", "no"], one.Arguments));
        Assert.Equal(("in", "out"), (graph.Activities[0].StandardInput, graph.Activities[1].StandardOutput));
        Assert.Equal(new Dictionary<string, string> { ["A"] = "b" }, graph.Activities[0].Environment);
        _folder.AssertWarnings("workflow.yml:11: 'size' in 'uses' is ignored");
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("utf-16BE", "\n")]
    public void A_file_with_a_byte_order_mark_reads_like_a_plain_one(string encoding, string newline)
    {
        string path = _folder.WriteWorkflow("jobs:\n- id: a\n  name: tool\n  arguments: [größe]");
        byte[] plain = CampaignCodec.Encode(_folder.ImportFile(path)).ToArray();
        File.WriteAllText(path, File.ReadAllText(path).ReplaceLineEndings(newline), Encoding.GetEncoding(encoding));

        Assert.Equal(plain, CampaignCodec.Encode(_folder.ImportFile(path)).ToArray());
    }

    [Fact]
    public void All_errors_are_reported_together_with_file_and_line() => _folder.AssertErrors(
        """
        jobs:
        - {id: a, name: tool, uses: [{lfn: result.txt, type: output}, {lfn: x, type: none}]}
        - {id: b, name: tol, uses: [{lfn: reslt.txt, type: input}, {lfn: ../up, type: input}]}
        - {id: c, name: tool, uses: [{lfn: result.txt, type: output}], profiles: {pegasus: {cores: many}}}
        - {id: c, type: condorWorkflow, file: x.dag}
        jobDependencies: [{id: a, children: [nobody]}]
        """,
        "workflow.yml:4: 'type' is 'none'",
        "workflow.yml:5: the logical file name '../up' is not a relative path",
        "workflow.yml:6: 'pegasus.cores' is 'many'",
        "workflow.yml:7: DAGMan sub-workflows are not supported",
        "workflow.yml:7: the id 'c' is also that of the job on line 6",
        "workflow.yml:8: there is no job 'nobody'",
        "workflow.yml:6: 'result.txt' is also an output of the job 'a' on line 4",
        "workflow.yml:5: the input 'reslt.txt' is missing: no job writes it, and it has no replica; did you mean "
            + "'result.txt'?",
        "workflow.yml:5: the program 'tol' is in no transformation catalog; did you mean 'tool'?");

    [Fact]
    public void A_cycle_of_explicit_and_data_dependencies_is_named() => _folder.AssertErrors(
        """
        jobs:
        - {id: a, name: tool, stdout: x}
        - {id: b, name: tool, stdin: x}
        - {id: c, name: tool}
        jobDependencies: [{id: b, children: [c]}, {id: c, children: [a]}]
        """,
        "workflow.yml:4: the dependencies form a cycle: 'a' -> 'b' -> 'c' -> 'a'");

    [Fact]
    public void Each_ignored_key_is_reported_once_and_strict_makes_it_an_error()
    {
        const string Jobs = """
            jobs:
            - {id: a, name: tool, colour: red, profiles: {condor: {getenv: true}}}
            - {id: b, name: tool, colour: blue}
            """;
        _folder.Import(Jobs);
        string[] expected =
        [
            "workflow.yml:4: the setting 'condor.getenv' is ignored",
            "workflow.yml:4, and 1 more: 'colour' in 'jobs' is ignored",
        ];
        _folder.AssertWarnings(expected);

        _folder.Options = new() { IsStrict = true };
        _folder.AssertErrors(Jobs, expected);
    }

    [Fact]
    public void Variables_are_expanded_as_text()
    {
        _folder.Options = new() { KeepsWords = true };
        _folder.Variables["V"] = "a, b]: 'c' ${W}";

        ActivitySpec job =
            _folder.Import("""jobs: [{id: a, name: tool, arguments: [${V}/x, $V, "\${V}"]}]""").Activities[0];

        Assert.Equal(["/bin/tool", "a, b]: 'c' ${W}/x", "$V", "${V}"], job.Arguments);
        _folder.AssertErrors(
            "jobs: [{id: a, name: tool, arguments: [${X}, ${Y}, ${X}]}]",
            "workflow.yml:3: the variable X is not set",
            "workflow.yml:3: the variable Y is not set");
    }

    [Theory]
    [InlineData("", ":1: the file is empty")]
    [InlineData("<?xml version='1.0'?>\n<adag/>", ":1: the file is not a YAML mapping; the XML formats")]
    [InlineData("name: agent", ":1: there is no key 'pegasus'")]
    [InlineData("pegasus: '5.0'\nreplicas: []", ":1: this is a catalog")]
    [InlineData("pegasus: '4.9'\nname: n\n" + OneJob, ":1: the format's version is '4.9'")]
    [InlineData("pegasus: '5.0'\nname: n\njobs: []", ":3: the workflow has no jobs")]
    [InlineData("pegasus: '5.0'\nname: n\nname: m\n" + OneJob, ":3: the key 'name' is also on line 2")]
    [InlineData("pegasus: '5.0'\njobs:\n\t- id: a", ":3: the line is indented with a tab")]
    [InlineData("pegasus: '5.0'\nname:\u00A0n\njobs: []", ":2: the line has a non-breaking space")]
    [InlineData("pegasus: '5.0'\nname: 'open", ":2: this is not valid YAML")]
    [InlineData("pegasus: '5.0'\n---\nname: n", ":3: the file has more than one YAML document")]
    public void A_file_that_is_no_workflow_is_refused(string text, string error) =>
        _folder.AssertFileErrors(_folder.Write("w.yml", text), "w.yml" + error);

    [Fact]
    public void Deep_nesting_and_multiplying_aliases_are_refused()
    {
        _folder.AssertErrors("x-a: " + new string('[', 100_000), "workflow.yml:3: the file is nested more than 32");
        _folder.AssertErrors(
            "x-0: &a0 [x, x]\n"
                + string.Concat(Enumerable.Range(1, 40).Select(i => $"x-{i}: &a{i} [*a{i - 1}, *a{i - 1}]\n")),
            "workflow.yml:25: the file has more than 30000000 keys and values");
    }

    [Fact]
    public void Metadata_is_kept_also_under_keys_that_swarm_does_not_allow()
    {
        _folder.Write("in", "");
        _folder.Write("replicas.yml", "replicas: [{lfn: in, pfns: [{pfn: in}], metadata: {source: lab}}]");
        CampaignGraph graph = _folder.Import("""
            metadata: {created.by: me}
            jobs:
            - {id: a, name: tool, nodeLabel: First, metadata: {n: 1}, stdin: in, stdout: out}
            - {id: b, name: tool, uses: [{lfn: out, type: input, metadata: {名前: 値}}]}
            """);

        Assert.Equal("me", graph.Settings.Metadata["created_by"]);
        Assert.Equal("lab", Assert.Single(graph.Settings.InputMetadata).Values["source"]);
        Assert.Equal(["1", "First"], graph.Activities[0].Metadata.Values);
        Assert.Equal("名前=値", Assert.Single(graph.Activities[0].OutputMetadata).Values.Values.Single());
        MetadataLimits.Require(graph);
    }

    [Fact]
    public async Task The_flags_belong_to_a_workflow_and_a_program_still_receives_them()
    {
        string workflow = _folder.WriteWorkflow(OneJob);
        CliRunner misspelt = new();
        CliRunner malformed = new();
        string[] program = ["campaign", "run", "c.cs", "--site", "x", "--strict"];

        Assert.Equal(2, await misspelt.RunAsync("campaign", "plan", workflow, "--pools", "x"));
        Assert.Equal(2, await malformed.RunAsync("campaign", "plan", workflow, "--site", "x"));

        Assert.Contains("'--pools' is not an option for a Pegasus workflow", misspelt.Error);
        Assert.Contains("Write SITE=PLACE", malformed.Error);
        Swarm.Cli.CommandBinder binder =
            new(new(TextWriter.Null, TextWriter.Null, false, false), _ => null, TimeProvider.System);
        Assert.Equal(
            ["--site", "x", "--strict"],
            Swarm.Cli.Pegasus.PegasusFlags.LeaveToProgram(
                Swarm.Cli.SwarmCommands.Create(binder), program).Parse(program)
                .GetValue<string[]>("ARGS")!);
    }
}
