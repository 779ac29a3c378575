using Swarm.Cli.Pegasus;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Where the importer finds properties, catalogs and programs.</summary>
public sealed class PegasusLookupTests : IDisposable
{
    private const string OneJob = "jobs: [{id: a, name: tool}]";

    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_text_replica_catalog_has_quotes_checksums_patterns_and_variables()
    {
        _folder.Variables["HOST"] = "data.example";
        _folder.Write("pegasus.properties", "pegasus.catalog.replica.file = rc.data");
        _folder.Write("rc.data", $$"""
            # inputs
            "a b"	https://${HOST}/a?v=1 site="web" checksum.type=sha256 checksum.value="{{Digest.Of([])}}"

            (.)\.txt "https://${HOST}/[1]" pool = web regex="true"  # all others
            """.ReplaceLineEndings("\r\n"));
        const string Jobs = "jobs: [{id: a, name: tool, stdin: a b, uses: [{lfn: c.txt, type: input}]}]";

        Assert.Equal(
            [$"https://data.example/a?v=1#sha256={Digest.Of([])}", "https://data.example/c"],
            _folder.Import(Jobs).Activities[0].Inputs.Select(input => input.Ref.ToString()));

        _folder.Write("rc.data", "a /my file site=local");
        _folder.AssertErrors(OneJob, "rc.data:1: this is neither YAML nor an entry");
    }

    [Fact]
    public void Properties_are_layered()
    {
        _folder.Variables["HOME"] = _folder.PathOf("home");
        _folder.Write("home/.pegasusrc", "env.A=h\nenv.B=h\nenv.C=h\nenv.D=h");
        _folder.Write("current/pegasus.properties", "env.B=p\nenv.C=p\nenv.D=p");
        _folder.Options = new()
        {
            CurrentFolder = _folder.PathOf("current"),
            Properties = _folder.Write("site.conf", "env.C=c\nenv.D=c"),
            Definitions = [new("env.D", "d")],
        };

        ActivitySpec job = _folder.Import(OneJob).Activities[0];

        Assert.Equal("hpcd", string.Concat(job.Environment.OrderBy(one => one.Key).Select(one => one.Value)));
    }

    [Fact]
    public void The_planner_also_has_the_properties_of_its_installation_and_of_variables()
    {
        (_folder.Variables["HOME"], _folder.Variables["PEGASUS_HOME"]) = (_folder.PathOf("home"), _folder.PathOf("p"));
        (_folder.Variables["_PEGASUS__CORES"], _folder.Variables["_PEGASUS__GPUS"]) = ("3", "3");
        _folder.Write("p/etc/pegasus.properties", "dagman.retry=7\npegasus.memory=1");
        _folder.Write("home/.pegasusrc", "pegasus.memory=2\npegasus.cores=2");
        _folder.Options = new()
        {
            FollowsPlanner = true,
            VariableNames = [.. _folder.Variables.Keys],
            Definitions = [new("pegasus.gpus", "4")],
        };

        ActivitySpec job = _folder.Import(OneJob).Activities[0];

        Assert.Equal((7, new Resources(3000, 2 << 20, 4)), (job.Retries, job.Resources));
    }

    [Fact]
    public void The_planner_skips_absent_properties_files()
    {
        _folder.Options = new() { FollowsPlanner = true, Properties = _folder.PathOf("gone") };
        _folder.WriteWorkflow(OneJob, "inner.yml");

        _folder.Import("jobs: [{id: s, type: pegasusWorkflow, file: inner.yml, arguments: [--conf, lost]}]");

        _folder.AssertWarnings(
            "--conf: the properties file 'gone' does not exist", "workflow.yml:3: the properties file 'lost' does not");
    }

    [Fact]
    public void A_variable_that_is_not_exported_comes_from_the_properties()
    {
        _folder.Variables["A"] = "exported";
        _folder.Write("pegasus.properties", "\uFEFFenv.B = b\r\nenv.A = a\r\n");

        CampaignGraph graph = _folder.Import("jobs: [{id: a, name: tool, arguments: ['${A}', '${B}']}]");

        Assert.Equal(["/bin/tool", "exported", "b"], graph.Activities[0].Arguments);
    }

    [Theory]
    [InlineData("transformations.yml", "")]
    [InlineData("conf/tc.yml", "pegasus.catalog.transformation.file = conf/tc.yml")]
    public void The_current_folder_comes_first_only_for_the_planner(string catalog, string properties)
    {
        _folder.Write("current/pegasus.properties", properties);
        _folder.Write($"current/{catalog}", "transformations: [{name: tool, sites: [{name: x, pfn: /current}]}]");
        string Program(bool followsPlanner)
        {
            _folder.Options = new() { CurrentFolder = _folder.PathOf("current"), FollowsPlanner = followsPlanner };
            return _folder.Import(OneJob).Activities[0].Arguments[0];
        }

        Assert.Equal(("/bin/tool", "/current"), (Program(false), Program(true)));
        File.Delete(_folder.PathOf("transformations.yml"));
        Assert.Equal("/current", Program(false));
    }

    [Fact]
    public void Catalogs_may_be_absent_empty_or_folders()
    {
        _folder.Write("pegasus.properties", """
            pegasus.catalog.site.file = gone.yml
            pegasus.catalog.replica = Directory
            pegasus.catalog.replica.directory = data
            """);
        Array.ForEach(["replicas.yml", "data/in", "transformations/hello"], name => _folder.Write(name, ""));

        CampaignGraph graph = _folder.Import("jobs: [{id: a, name: hello, stdin: in}]");

        Assert.Equal(["./hello"], graph.Activities[0].Arguments);
        Assert.Equal(["hello", "in"], graph.Files.Select(file => file.Path).Order());
        _folder.AssertWarnings("pegasus.properties:1: the catalog 'gone.yml' does not exist");
    }

    [Fact]
    public void The_planners_variables_are_set_and_those_of_unused_keys_need_not_be()
    {
        _folder.Variables["PEGASUS_HOME"] = "/opt/p";
        _folder.Write("sites.yml", """
            sites:
            - {name: condorpool, grids: [{contact: "${NO}"}], profiles: {env: {BIN: "${PEGASUS_BIN_DIR}"}}}
            """);

        Assert.Equal("/opt/p/bin", _folder.Import(OneJob).Activities[0].Environment["BIN"]);
    }

    [Theory]
    [InlineData("a.dax", "x-pegasus: {}\npegasus: 5.0.4", true)]
    [InlineData("workflow", "# sorted\njobs:\n- id: a", true)]
    [InlineData("a.json", "{\"name\": \"a\", \"pegasus\": \"5.0\"}", true)]
    [InlineData("a.json", "{\"wms\": {\"name\": \"pegasus\"}, \"workflow\": {\"pegasus\": \"5.0\"}}", false)]
    [InlineData("a.cs", "pegasus: ;", false)]
    [InlineData("a.py", "from Pegasus.api import *", false)]
    public void A_workflow_can_have_any_name(string name, string text, bool isWorkflow) =>
        Assert.Equal(isWorkflow, PegasusFile.IsWorkflow(new FileInfo(_folder.Write(name, text))));
}
