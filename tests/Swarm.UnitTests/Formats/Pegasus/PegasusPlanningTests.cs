using Swarm.Model;
using Swarm.Protocol;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>How jobs, catalogs and profiles become activities.</summary>
public sealed class PegasusPlanningTests : IDisposable
{
    private const string ReadsIn = "jobs: [{id: a, name: tool, uses: [{lfn: in, type: input}]}]";

    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Memory_for_each_core_gets_a_warning_and_the_total_replaces_it()
    {
        _folder.Write("pegasus.properties", "pegasus.style = glite");
        ActivitySpec job = _folder.Import("""
            jobs: [{id: a, name: tool, profiles: {pegasus: {cores: 4, memory: 100}, globus: {totalmemory: 400}}}]
            """).Activities[0];

        Assert.Equal(new Resources(4000, 400 << 20), job.Resources);
        _folder.AssertWarnings(
            "pegasus.properties:1: without --as-pegasus, agents run the jobs of the batch site 'condorpool' "
            + "themselves, and 'pegasus.memory' limits a whole job and not each core");
    }

    [Fact]
    public void Profiles_become_resources_and_limits()
    {
        _folder.Write("pegasus.properties", "# limits\ndagman.Big.maxjobs = 2\ndagman.maxjobs: 9\nenv.A \\\n  x");
        ActivitySpec job = _folder.Import("""
            jobs:
            - id: a
              name: tool
              uses: [{lfn: state, type: checkpoint}]
              profiles:
                condor: {request_memory: 2 GB, request_cpus: 'ifThenElse(x, 1, 2)'}
                pegasus: {cores: 4, memory: 100, gpus: 1, runtime: 30, maxwalltime: 2, checkpoint.time: 1,
                          exitcode.failuremsg: 'bad (1)'}
                dagman: {RETRY: 3, PRIORITY: 5000, CATEGORY: big}
            """).Activities[0];

        Assert.Equal(new Resources(4000, 2L << 30, 1), job.Resources);
        Assert.Equal((3, 1000), (job.Retries, job.Priority));
        Assert.Equal(
            (30, 60, 30),
            (job.ExpectedTime!.Value.TotalSeconds, job.TimeLimit!.Value.TotalSeconds,
                job.Checkpoint!.Grace!.Value.TotalSeconds));
        Assert.Equal([new("test", 9), new("test.big", 2)], job.Limits);
        Assert.Equal(["state"], job.Checkpoint.Paths);
        Assert.Equal([new DataRef.Relative("state")], job.OptionalOutputs);
        Assert.Equal([@"bad\ \(1\)"], job.FailurePatterns);
        Assert.Equal("x", job.Environment["A"]);
        _folder.AssertWarnings(
            "workflow.yml:8: 'condor.request_cpus' is ignored: ClassAd",
            "workflow.yml:11: 'dagman.priority' is limited");
    }

    [Fact]
    public void The_failure_and_success_messages_of_all_places_count()
    {
        ActivitySpec job = _folder.Import("""
            transformationCatalog:
              transformations:
              - name: solver
                sites: [{name: local, pfn: /bin/true, type: installed}]
                profiles: {pegasus: {exitcode.failuremsg: Segfault, exitcode.successmsg: closed}}
            jobs:
            - id: a
              name: solver
              profiles: {pegasus: {exitcode.failuremsg: DIVERGED, exitcode.successmsg: converged}}
            """).Activities[0];

        Assert.Equal(["Segfault", "DIVERGED"], job.FailurePatterns);
        Assert.Contains("grep -qF -e closed ", job.Arguments[0]);
        Assert.Contains("grep -qF -e converged ", job.Arguments[0]);
    }

    [Fact]
    public void A_transformation_overrides_its_site_and_that_the_job_and_the_properties()
    {
        _folder.Write("pegasus.properties", "env.A=p\nenv.B=p\nenv.C=p\nenv.D=p");
        _folder.Write("sites.yml", "sites: [{name: hpc, profiles: {env: {A: s, B: s}}}]");
        ActivitySpec job = _folder.Import("""
            transformationCatalog:
              transformations: [{name: t, profiles: {env: {A: t}}, sites: [{name: hpc, pfn: /t}]}]
            jobs: [{id: a, name: t, profiles: {env: {A: j, B: j, C: j}}}]
            """).Activities[0];

        Assert.Equal("tsjp", string.Concat(job.Environment.OrderBy(one => one.Key).Select(one => one.Value)));
        Assert.Equal((Placement.Anywhere, 1), (job.Placement, job.Retries));
    }

    [Fact]
    public void Jobs_are_spread_over_the_mapped_sites_unless_they_name_one()
    {
        _folder.Options = new()
        {
            Sites = new Dictionary<string, Placement>
            {
                ["east"] = new("a"),
                ["west"] = new(Tag: "w"),
                ["wset"] = new("b"),
            },
        };
        CampaignGraph graph = _folder.Import($$"""
            transformationCatalog:
              transformations:
              - {name: t, sites: [{name: other, pfn: /o}, {name: east, pfn: /e}, {name: west, pfn: /w}]}
            jobs:
            - {id: pinned, name: t, profiles: {selector: {execution.site: other} } }
            {{string.Join('\n', Enumerable.Range(0, 20).Select(i => $"- {{id: j{i}, name: t}}"))}}
            """);

        Assert.Equal(
            ["/e a", "/o ", "/w tag:w"],
            graph.Activities.Select(one => $"{one.Arguments[0]} {one.Placement}").Distinct().Order());
        Assert.Equal("/o", graph.Activities[0].Arguments[0]);
        _folder.AssertWarnings(
            "workflow.yml:7: the site 'other' has no --site", "--site: no catalog has the site 'wset'");
    }

    [Fact]
    public void The_first_local_copy_with_the_right_checksum_travels()
    {
        _folder.Write("old", "old");
        _folder.Write("good", "good");
        const string Copies = "{pfn: 'ftp://host/in'}, {pfn: gone}, {pfn: old}";
        string entry = $"lfn: in, checksum: {{sha256: {Digest.Of("good"u8)}}}";
        _folder.Write(
            "replicas.yml", $"replicas: [{{{entry}, pfns: [{Copies}, {{pfn: 'file://{_folder.PathOf("good")}'}}]}}]");

        Assert.Equal(Digest.Of("good"u8), Assert.Single(_folder.Import(ReadsIn).Files).Digest);
        _folder.AssertWarnings("replicas.yml:1: another copy is used because agents cannot fetch 'ftp://host/in'");

        _folder.Write("replicas.yml", $"replicas: [{{{entry}, pfns: [{Copies}]}}]");
        _folder.AssertErrors(
            ReadsIn,
            "replicas.yml:1: the input 'in' is not available: agents cannot fetch 'ftp://host/in', and 'gone' "
                + "does not exist, and 'old' has the checksum");
    }

    [Fact]
    public void A_copy_that_needs_a_command_is_tried_after_the_others()
    {
        _folder.Write(
            "replicas.yml",
            "replicas: [{lfn: in, pfns: [{pfn: 'root://a//in'}, {pfn: 'https://b/in'}, {pfn: 'osdf:///c/in'}]}]");

        ActivityInput input =
            CampaignCodec.Decode(CampaignCodec.Encode(_folder.Import(ReadsIn))).Activities[0].Inputs[0];

        Assert.Equal(
            ["https://b/in", "url:root://a//in", "url:osdf:///c/in"],
            input.Mirrors.Prepend(input.Ref).Select(one => $"{one}"));
    }

    [Fact]
    public void Remote_copies_become_a_reference_and_its_mirrors()
    {
        _folder.Write("replicas.yml", $$"""
            replicas:
            - lfn: in
              checksum: {sha256: {{Digest.Of([])}}}
              pfns: [{site: web, pfn: 'https://one.example/in'}, {site: aws, pfn: 's3://me@amazon/bucket/in'}]
            - {lfn: '(i)(.)', regex: true, pfns: [{site: far, pfn: 'scp://two.example/[2]/[1]/[0]'}]}
            """);

        ActivityInput input =
            CampaignCodec.Decode(CampaignCodec.Encode(_folder.Import(ReadsIn))).Activities[0].Inputs[0];

        Assert.Equal($"https://one.example/in#sha256={Digest.Of([])}", input.Ref.ToString());
        Assert.Equal(["s3://bucket/in", "sftp://two.example/n/i/in"], input.Mirrors.Select(one => one.ToString()));
        _folder.AssertWarnings("replicas.yml:2: without --as-pegasus, the S3 endpoint 'amazon' is ignored");

        _folder.Options = new() { FollowsPlanner = true };
        Assert.Equal("me@amazon/bucket/in", _folder.Import(ReadsIn).Activities[0].Inputs[0].Mirrors[0].Rest);
    }

    [Fact]
    public void A_path_at_a_mapped_site_is_read_from_its_agents_and_a_missing_optional_input_is_left_out()
    {
        _folder.Options = new() { Sites = new Dictionary<string, Placement> { ["condorpool"] = new("hpc") } };
        _folder.Write("replicas.yml", "replicas: [{lfn: in, pfns: [{site: condorpool, pfn: /data/x}]}]");

        ActivitySpec job = _folder.Import(
            "jobs: [{id: a, name: tool, uses: [{lfn: in, type: input}, {lfn: b, type: input, optional: true}]}]")
            .Activities[0];

        Assert.Equal("hpc:///data/x", Assert.Single(job.Inputs).Ref.ToString());
    }

    [Fact]
    public void Stageable_programs_travel_with_what_they_require_and_a_registry_image_needs_an_archive()
    {
        Array.ForEach(["main.sh", "helper.sh", "image.tar"], name => _folder.Write(name, name));
        const string Workflow = """
            transformationCatalog:
              transformations:
              - {namespace: n, name: main, version: '1.0', requires: [helper, tool],
                 sites: [{name: local, type: stageable, pfn: main.sh, container: box}]}
              - {namespace: n, name: helper, requires: ['n::main:1.0'],
                 sites: [{name: local, type: stageable, pfn: helper.sh}]}
              containers: [{name: box, type: docker, image: 'docker:///me/box:1', profiles: {env: {IN: box}}}]
            jobs: [{id: a, namespace: n, name: main}]
            """;
        Assert.Equal("docker:///me/box:1", _folder.Import(Workflow).Activities[0].Options[EnvironmentOptions.Image]);
        _folder.AssertErrors(
            Workflow.Replace("docker:///", "shub://", StringComparison.Ordinal),
            "workflow.yml:9: there is no archive of the image 'shub://me/box:1'");

        _folder.Options = new()
        {
            Images = new Dictionary<string, string> { ["docker:///me/box:1"] = _folder.PathOf("image.tar") },
        };
        CampaignGraph graph = _folder.Import(Workflow);

        ActivitySpec job = graph.Activities[0];
        Assert.Equal(["./main"], job.Arguments);
        Assert.Equal(["main", "helper"], job.Inputs.Where(input => input.Executable).Select(input => input.Name));
        Assert.Equal(
            Digest.Of("image.tar"u8), graph.Files.Single(file => file.Path == job.Options["container"]).Digest);
        Assert.Equal("box", job.Environment["IN"]);
    }

    [Fact]
    public void Only_staged_out_files_are_not_intermediate()
    {
        CampaignGraph graph = _folder.Import("""
            jobs:
            - {id: a, name: tool, uses: [{lfn: x, type: output, stageOut: false}]}
            - {id: b, name: tool, stdin: x, uses: [{lfn: y, type: output, stageOut: false}, {lfn: log, type: output}]}
            - {id: c, name: tool, stdin: y, stdout: z}
            """);

        Assert.Equal(
            ["stage_out_tool_b log", "tool_c z"],
            graph.Activities.Where(one => !one.IsIntermediate).Select(one => $"{one.Name} {one.Outputs.Single()}"));
    }

    [Fact]
    public void Jobs_that_change_a_file_take_turns_and_only_its_last_version_is_staged_out()
    {
        CampaignGraph graph = _folder.Import("""
            jobs:
            - {id: late, name: tool, uses: [{lfn: db, type: input}]}
            - {id: second, name: tool, uses: [{lfn: db, type: inout}]}
            - {id: first, name: tool, uses: [{lfn: db, type: inout}]}
            - {id: early, name: tool, uses: [{lfn: db, type: input}]}
            - {id: create, name: tool, uses: [{lfn: db, type: output}]}
            jobDependencies: [{id: early, children: [first]}, {id: first, children: [second]}]
            """);

        Assert.Equal(
            ["tool_early<tool_create", "tool_first<tool_create", "tool_second<tool_first", "tool_late<tool_second"],
            graph.Activities.Skip(1).Select(one => $"{one.Name}<{((DataRef.Output)one.Inputs.Single().Ref).Activity}"));
        Assert.Equal(
            "tool_second", graph.Activities.Single(one => one is { IsIntermediate: false, Outputs.Count: > 0 }).Name);
    }

    [Fact]
    public void The_order_of_uses_does_not_change_the_campaign()
    {
        byte[] Bytes(string first, string second) => CampaignCodec.Encode(_folder.Import(
            $"jobs: [{{id: a, name: tool, uses: [{{lfn: {first}, type: output}}, {{lfn: {second}, type: output}}]}}]"))
                .ToArray();

        Assert.Equal(Bytes("x", "y"), Bytes("y", "x"));
    }

    [Theory]
    [InlineData("'-n 1', '', -v", "-n|1|-v")]
    [InlineData("\"--title 'a  b'\", '\"c', 'd\"', 'e\\ f'", "--title|a  b|c d|e f")]
    [InlineData(
        "'my file', '-i my file -v', '--in=my file', \"'my file'\"",
        "my file|-i|my file|-v|--in=my file|my file")]
    [InlineData("sh, -c, 'echo $A > b', 'c d'", "sh|-c|echo $A > b|c|d")]
    [InlineData("bash, -ec, '\"$A\" > \"$B\"'", "bash|-ec|\"$A\" > \"$B\"")]
    [InlineData("-c, \"'echo $A'\"", "-c|echo $A")]
    [InlineData("-c, \"'echo\", \"a'\"", "-c|echo a")]
    [InlineData("'a#b', '{}', \"'{a,b}'\"", "a#b|{}|{a,b}")]
    public void Arguments_are_split_as_in_Pegasus_without_a_shell(string arguments, string words)
    {
        ActivitySpec job = _folder.Import(
            $"jobs: [{{id: a, name: tool, arguments: [{arguments}], uses: [{{lfn: my file, type: output}}]}}]")
            .Activities[0];

        Assert.Equal(["/bin/tool", .. words.Split('|')], job.Arguments);
        _folder.AssertWarnings();
    }

    [Theory]
    [InlineData("*.txt")]
    [InlineData("$HOME")]
    [InlineData("a;b")]
    [InlineData("{1..3}")]
    public void Shell_syntax_gets_a_shell_except_on_a_shared_file_system(string argument)
    {
        string jobs = $"jobs: [{{id: a, name: tool, arguments: ['-i {argument}']}}]";
        ActivitySpec job = _folder.Import(jobs).Activities[0];
        Assert.Equal("/bin/bash", job.Options["shell"]);
        Assert.Contains($"/bin/tool -i {argument}\n", job.Arguments.Single());

        _folder.Write("pegasus.properties", "pegasus.data.configuration = sharedfs");
        Assert.Equal(["/bin/tool", "-i", argument], _folder.Import(jobs).Activities[0].Arguments);
    }

    [Theory]
    [InlineData("-t", "it's so", "the arguments of the job 'a' have a quote that is not closed")]
    [InlineData("-c", "a b", "the argument 'a b' of the job 'a' follows '-c'")]
    public void An_argument_that_stays_one_word_against_Pegasus_gets_a_warning(string flag, string word, string warning)
    {
        CampaignGraph graph = _folder.Import($"jobs: [{{id: a, name: tool, arguments: [{flag}, \"{word}\"]}}]");

        Assert.Equal(["/bin/tool", flag, word], graph.Activities[0].Arguments);
        _folder.AssertWarnings($"workflow.yml:3: {warning}");
    }

    [Fact]
    public void Arguments_are_single_words_or_a_line_for_the_shell_on_request()
    {
        _folder.Options = new() { KeepsWords = true };
        const string Jobs = "jobs: [{id: a, name: tool, arguments: ['-i x', '*; y']}]";
        Assert.Equal(["/bin/tool", "-i x", "*; y"], _folder.Import(Jobs).Activities[0].Arguments);
        _folder.AssertWarnings();

        _folder.Options = new() { UsesShell = true };
        Assert.Contains("/bin/tool -i x *; y\n", _folder.Import(Jobs).Activities[0].Arguments.Single());
        _folder.AssertWarnings();
    }

    [Fact]
    public void A_sub_workflow_runs_between_its_parents_and_children_with_its_own_properties()
    {
        _folder.WriteWorkflow("jobs: [{id: i, name: own, stdin: x, stdout: y}, {id: j, name: tool}]", "sub/inner.yml");
        _folder.Write("sub/programs.yml", "transformations: [{name: own, sites: [{name: condorpool, pfn: /own}]}]");
        _folder.Write("sub/inner.properties", "pegasus.catalog.transformation.file = programs.yml");
        CampaignGraph graph = _folder.Import("""
            jobs:
            - {id: a, name: tool, stdout: x}
            - {id: s, type: pegasusWorkflow, file: sub/inner.yml,
               arguments: [--conf, sub/inner.properties, -v, -Denv.A=1],
               uses: [{lfn: x, type: input}, {lfn: y, type: output}]}
            - {id: b, name: tool, stdin: y}
            jobDependencies: [{id: s, children: [b]}]
            """);

        Assert.Equal(
            ["tool_a:", "start_subworkflow_s:0", "own_i.s:0,1", "tool_j.s:1", "subworkflow_s:2,3", "tool_b:2,4"],
            graph.Activities.Select((one, i) => $"{one.Name}:{string.Join(',', graph.Parents(i).ToArray())}"));
        Assert.Equal(("/own", "1"), (graph.Activities[2].Arguments[0], graph.Activities[2].Environment["A"]));
        _folder.AssertWarnings("workflow.yml:5: the planner option '-v' is ignored");
    }

    [Fact]
    public void A_sub_workflow_that_is_missing_recursive_or_lacks_an_output_is_refused()
    {
        _folder.WriteWorkflow("jobs: [{id: i, name: tool}]", "inner.yml");
        _folder.AssertErrors(
            """
            jobs:
            - {id: a, type: pegasusWorkflow, file: gone.yml}
            - {id: b, type: pegasusWorkflow, file: workflow.yml}
            - {id: c, type: pegasusWorkflow, file: inner.yml, uses: [{lfn: y, type: output}]}
            """,
            "workflow.yml:4: the file 'gone.yml' of the sub-workflow is not on this machine",
            "workflow.yml:5: 'workflow.yml' includes itself",
            "workflow.yml:6: no job of 'inner.yml' writes 'y'");
    }
}
