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
}
