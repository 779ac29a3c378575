using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Which version of a file a job reads.</summary>
public sealed class PegasusDataFlowTests : IDisposable
{
    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Readers_of_changed_files_never_cause_a_cycle()
    {
        Array.ForEach(["x", "y", "z"], name => _folder.Write(name, ""));
        _folder.Options = new() { InputFolders = [_folder.PathOf("")] };
        Random random = new(1);
        string Uses() => string.Join(',', "xyz".Where(_ => random.Next(3) > 0)
            .Select(lfn => $"{{lfn: {lfn}, stageOut: false, type: {(random.Next(2) == 0 ? "input" : "inout")}}}"));

        for (int i = 0; i < 100; i++)
        {
            string jobs = string.Join(',', "abcd".Select(id => $"{{id: {id}, name: tool, uses: [{Uses()}]}}"));
            Assert.Equal(4, _folder.Import($"jobs: [{jobs}]").Activities.Count);
        }
    }

    [Fact]
    public void A_sub_workflow_reads_the_files_of_its_own_ancestors_without_listing_them()
    {
        _folder.WriteWorkflow("jobs: [{id: w, name: tool, stdout: x}]", "write.yml");
        _folder.WriteWorkflow("jobs: [{id: r, name: tool, stdin: x}]", "read.yml");
        const string Jobs = """
            jobs:
            - {id: one, type: pegasusWorkflow, file: write.yml}
            - {id: two, type: pegasusWorkflow, file: write.yml}
            - {id: last, type: pegasusWorkflow, file: read.yml}
            """;

        CampaignGraph graph = _folder.Import(Jobs + "\njobDependencies: [{id: one, children: [last]}]");

        Assert.Equal(
            new DataRef.Output("tool_w.one", "x"), graph.Activities.SelectMany(one => one.Inputs).Single().Ref);
        _folder.AssertErrors(Jobs, "read.yml:3: the input 'x' is missing");
    }

    [Theory]
    [InlineData("", "", "a b c side")]
    [InlineData("x", "", "b c side")]
    [InlineData("y", "", "c side")]
    [InlineData("z", "", "b side a")]
    [InlineData("y z", "", "side")]
    [InlineData("y z", "none", "a b c side")]
    [InlineData("x y z", "partial", "b c side")]
    public void A_job_is_skipped_if_all_that_is_needed_of_it_has_a_replica(string replicas, string scope, string run)
    {
        Array.ForEach(replicas.Split(' '), name => _folder.Write($"have/{name}.txt", ""));
        _folder.Write("replicas.yml", "replicas: [{lfn: '.*', regex: true, pfns: [{pfn: 'have/[0].txt'}]}]");
        _folder.Options = new() { FollowsPlanner = true, Definitions = [new("pegasus.data.reuse.scope", scope)] };
        const string Jobs = """
            jobs:
            - {id: a, name: tool, uses: [{lfn: x, type: output, stageOut: false}],
               profiles: {pegasus: {enable_for_data_reuse: true}}}
            - {id: b, name: tool, stdin: x, stdout: y}
            - {id: c, name: tool, stdin: y, stdout: z}
            - {id: side, name: tool}
            """;
        IEnumerable<string> Run() =>
            _folder.Import(Jobs).Activities.Where(one => one.Arguments is ["/bin/tool"]).Select(one => one.Name[5..]);

        Assert.Equal(run.Split(' ').Order(), Run());
        Assert.Equal(
            ["y", "z"],
            _folder.Import(Jobs).Activities.Where(one => !one.IsIntermediate).SelectMany(one => one.Outputs)
                .Select(output => output.BaseName));
        _folder.Options = _folder.Options with { IsForced = true };
        Assert.Equal(["a", "b", "c", "side"], Run());
    }

    [Fact]
    public void A_name_that_several_sub_workflows_may_write_is_not_registered()
    {
        _folder.Options = new() { FollowsPlanner = true };
        _folder.WriteWorkflow("jobs: [{id: w, name: tool, stdout: summary}]", "write.yml");
        _folder.Import("""
            jobs:
            - {id: one, type: pegasusWorkflow, file: write.yml}
            - {id: two, type: pegasusWorkflow, file: write.yml}
            - {id: a, name: tool, stdout: made.yml}
            - {id: s, type: pegasusWorkflow, file: made.yml, uses: [{lfn: listed, type: output}]}
            """);

        var plan = _folder.Importer.Outputs!.Plan(new(_folder.PathOf("out"), ""));

        Assert.True(plan.IsRegistered("tool_a", "made.yml"));
        Assert.True(plan.IsRegistered("subworkflow_s.tool_x", "listed"));
        Assert.False(plan.IsRegistered("subworkflow_s.tool_x", "unlisted"));
        Assert.False(plan.IsRegistered("tool_w.one", "summary"));
    }

    [Fact]
    public void One_replica_for_the_outputs_of_several_sub_workflows_gets_a_warning()
    {
        const string One = "jobs:\n- {id: one, type: pegasusWorkflow, file: write.yml}";
        _folder.Options = new() { FollowsPlanner = true };
        _folder.Write("have.txt", "");
        _folder.Write("replicas.yml", "replicas: [{lfn: summary, pfns: [{pfn: have.txt}]}]");
        _folder.WriteWorkflow("jobs: [{id: w, name: tool, stdout: summary}]", "write.yml");

        _folder.Import(One);
        Assert.DoesNotContain(_folder.Warnings, line => line.Contains("one replica"));

        _folder.Import(One + "\n- {id: two, type: pegasusWorkflow, file: write.yml}");
        Assert.Single(_folder.Warnings, line => line.Contains("write 'summary', and one replica"));
    }
}
