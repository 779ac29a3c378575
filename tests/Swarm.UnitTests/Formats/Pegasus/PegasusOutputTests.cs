using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Outputs;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Staged-out files get the places that Pegasus' planner gives them.</summary>
public sealed class PegasusOutputTests : IDisposable
{
    private const string Mapper = "pegasus.dir.storage.mapper";
    private const string OneJob = "jobs: [{id: a, name: tool, stdout: f.txt}]";

    private readonly WorkflowFolder _folder = new();
    private OutputOptions _options = new("/default", "me/run0001");

    public PegasusOutputTests()
    {
        _folder.Write("map", @"(.*)\.txt file:///mapped/[1].out site=local regex=true");
        _folder.Write("sites.yml", """
            pegasus: '5.0'
            sites:
            - {name: near, directories: [{type: sharedStorage, path: /shared}, {type: localStorage, path: /near}]}
            - name: far
              directories: [{type: sharedStorage, path: /far, fileServers: [{url: 'scp://far/far', operation: all}]}]
            """);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "local", null, "/default/f.txt")]
    [InlineData("", "local,near", null, "/default/f.txt /near/f.txt")]
    [InlineData("", "near", "below", "/near/below/f.txt")]
    [InlineData("pegasus.dir.storage.deep=True", "local", "/out", "/out/me/run0001/f.txt")]
    [InlineData($"{Mapper}=Fixed\n{Mapper}.fixed.url=file:///fixed", "local", "/out", "/fixed/f.txt")]
    [InlineData($"{Mapper}=Replica\n{Mapper}.replica.file=map", "local", null, "/mapped/f.out")]
    public void Options_and_properties_choose_the_places(string properties, string sites, string? folder, string places)
    {
        _options = _options with { Sites = sites.Split(','), Folder = folder };

        Assert.Equal(places.Split(' '), Plan(OneJob, properties).PlacesOf("tool_a", "f.txt"));
    }

    [Theory]
    [InlineData("", "far", "not a path on this machine")]
    [InlineData("", "typo", "has no storage directory")]
    [InlineData($"{Mapper}=Round", "local", "no output mapper")]
    [InlineData($"{Mapper}=Fixed", "local", "fixed.url")]
    [InlineData($"{Mapper}=Replica\n{Mapper}.replica.file=map", "near", "'f.txt' has no place")]
    [InlineData($"{Mapper}=Replica\n{Mapper}.replica.file=absent", "local", "absent")]
    public void A_place_that_cannot_be_used_is_refused(string properties, string site, string message)
    {
        _options = _options with { Sites = [site] };

        Assert.Contains(message, Assert.Throws<CampaignInvalidException>(() => Plan(OneJob, properties)).Message);
    }

    [Theory]
    [InlineData(14, "/default/f14")]
    [InlineData(224, "/default/000/f224")]
    [InlineData(225, "/default/001/f225")]
    public void The_hashed_tree_grows_with_the_outputs(int count, string last)
    {
        string jobs =
            string.Concat(Enumerable.Range(1, count).Select(i => $"\n- {{id: j{i}, name: tool, stdout: f{i}}}"));

        Assert.Equal([last], Plan("jobs:" + jobs, $"{Mapper}=Hashed").PlacesOf($"tool_j{count}", $"f{count}"));
    }

    [Fact]
    public void A_sub_workflow_has_its_own_places_and_gives_the_outer_one_what_its_job_stages_out()
    {
        _folder.WriteWorkflow(
            """
            jobs:
            - id: a
              name: tool
              uses: [{lfn: f.txt, type: output, registerReplica: false}, {lfn: up, type: output, stageOut: false}]
            """,
            "inner.yml");

        OutputPlan plan = Plan("""
            jobs:
            - {id: s, type: pegasusWorkflow, file: inner.yml, arguments: [-o near -m map],
                uses: [{lfn: up, type: output}]}
            """);

        Assert.Equal(["/near/f.txt", "/mapped/f.out"], plan.PlacesOf("tool_a.s", "f.txt"));
        Assert.Equal(["/default/up"], plan.PlacesOf("tool_a.s", "up"));
        Assert.Equal((false, true), (plan.IsRegistered("tool_a.s", "f.txt"), plan.IsRegistered("tool_a.s", "up")));
    }

    [Theory]
    [InlineData("", "far", "sftp://far/far")]
    [InlineData($"{Mapper}=Fixed\n{Mapper}.fixed.url=webdavs://host//out/", "local", "url:webdavs://host/out")]
    public void An_agent_uploads_each_file_whose_place_is_a_URL(string properties, string site, string folder)
    {
        _folder.Write("pegasus.properties", properties);
        PegasusImporter importer = new(new() { FollowsPlanner = true }, _ => null);
        string workflow = _folder.WriteWorkflow("""
            jobs:
            - {id: a, name: tool, stdout: f.txt}
            - {id: b, name: tool, uses: [{lfn: d/g, type: output}, {lfn: h, type: output, stageOut: false}]}
            """);
        var frozen = importer.Import(workflow, CampaignId.New(), CancellationToken.None);
        OutputPlan plan = importer.Outputs!.Plan(_options with { Sites = [site], CanUpload = true });

        Assert.Equal(
            [$"activity://tool_a/f.txt {folder}/f.txt", $"activity://stage_out_tool_b/d/g {folder}/d/g"],
            OutputUploads.AddTo(frozen, plan).Graph.Activities.Where(one => one.Outputs is [DataRef.Uri])
                .Select(one => $"{one.Inputs[0].Ref} {one.Outputs[0]}"));
        Assert.Empty(plan.PlacesOf("tool_a", "f.txt"));
    }

    private OutputPlan Plan(string jobs, string properties = "")
    {
        _folder.Write("pegasus.properties", properties);
        PegasusImporter importer = new(new() { FollowsPlanner = true }, _ => null);
        importer.Import(_folder.WriteWorkflow(jobs), CampaignId.New(), CancellationToken.None);
        return importer.Outputs!.Plan(_options);
    }
}
