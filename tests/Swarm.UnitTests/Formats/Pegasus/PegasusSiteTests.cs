using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Where and how the jobs of a site run.</summary>
public sealed class PegasusSiteTests : IDisposable
{
    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_chosen_site_is_named_and_another_can_be_asked_for()
    {
        const string Workflow = """
            transformationCatalog: {transformations: [{name: t, sites: [{name: old, pfn: /1}, {name: new, pfn: /2}]}]}
            jobs: [{id: a, name: t}]
            """;
        _folder.Options = new() { IsStrict = true };
        _folder.Import(Workflow);
        _folder.AssertWarnings("workflow.yml:4: the site 'old' was chosen, and not 'new'");
        Assert.Equal(["Site 'old': 1 job, run by agents."], _folder.Importer.Decisions);

        _folder.Options = new() { ExecutionSites = ["new"], Definitions = [new("swarm.site.new", "tag:hpc")] };
        ActivitySpec job = _folder.Import(Workflow).Activities[0];
        Assert.Equal(("/2", "hpc"), (job.Arguments[0], job.Placement.Tag));
        _folder.AssertWarnings();

        _folder.Options = new() { ExecutionSites = ["neww"] };
        _folder.AssertErrors(Workflow, "--sites: no catalog has the site 'neww'; did you mean 'new'?");
    }

    [Fact]
    public void A_pinned_program_is_at_the_pinned_site()
    {
        _folder.Write("sites.yml", "sites: [{name: edge, profiles: {env: {AT: edge}}}]");

        ActivitySpec job = _folder
            .Import("jobs: [{id: a, name: tool, profiles: {selector: {execution.site: edge, pfn: /own}}}]")
            .Activities[0];

        Assert.Equal(("/own", "edge"), (job.Arguments[0], job.Environment["AT"]));
    }
}
