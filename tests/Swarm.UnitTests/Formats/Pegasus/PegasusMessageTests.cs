using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>What the importer tells its user.</summary>
public sealed class PegasusMessageTests : IDisposable
{
    private readonly WorkflowFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Only_warnings_that_can_change_a_result_are_shown()
    {
        _folder.ShowsAllWarnings = false;
        _folder.Write(
            "pegasus.properties", "pegasus.monitord.encoding=json\ndagman.PRE=/bin/check\npegasus.transfer.links=true");

        _folder.Import("jobs: [{id: a, name: tool, uses: [{lfn: x, type: output, size: 1}]}]");

        _folder.AssertWarnings("pegasus.properties:2: the setting 'dagman.pre' is ignored");
        Assert.Equal(3, _folder.Importer.HiddenWarnings);
    }

    [Theory]
    [InlineData("raise it with .Needs(memory: \"…\")", "raise it with pegasus.memory")]
    [InlineData(
        "use .Needs(cores: 0.5, memory: \"2GiB\").Within(TimeSpan.FromSeconds(61))",
        "use pegasus.cores=0.5, pegasus.memory=2GB, pegasus.maxwalltime=2")]
    [InlineData("a copy with .Writable(), as in .Reads(\"reads.gz\".Writable())", "a copy with --as-pegasus")]
    [InlineData(
        "ask for less in .Needs(…), or override it in a profile (--profile)", "ask for less in resource profiles")]
    [InlineData("use .With(\"flags\", \"--exclude=n1\")", "use pegasus.glite.arguments=\"--exclude=n1\"")]
    [InlineData("a batch job with .By(\"slurm\")", "a batch job with the property swarm.plugin.SITE=slurm")]
    [InlineData("'/x' does not exist; .Reads(...) it, or write a path", "'/x' does not exist; write a path")]
    [InlineData("Bring it back; .WaitsUpTo(…) allows a longer wait", "Bring it back")]
    [InlineData("at Tool.Reads(file) in .Main()", "at Tool.Reads(file) in .Main()")]
    public void Advice_is_in_the_terms_of_Pegasus(string advice, string expected) =>
        Assert.Equal(expected, PegasusTerms.For(_folder.Import("jobs: [{id: a, name: tool}]"), advice));

    [Fact]
    public void An_older_catalog_names_its_converter()
    {
        const string Job = "jobs: [{id: a, name: tool}]";
        _folder.Write("sites.xml", "<?xml version='1.0'?>\n<sitecatalog><!-- a: b --></sitecatalog>");
        _folder.Import(Job);
        Assert.Contains("pegasus-sc-converter -i sites.xml", Assert.Single(_folder.Warnings));

        _folder.Write("pegasus.properties", "pegasus.catalog.site.file = sites.xml");
        Assert.Contains(
            "pegasus-sc-converter", Assert.Throws<CampaignInvalidException>(() => _folder.Import(Job)).Message);

        _folder.Write("tc.txt", "tr tool {\n}\n");
        _folder.Write("pegasus.properties", "pegasus.catalog.transformation.file = tc.txt");
        Assert.Contains("-I Text -O YAML", Assert.Throws<CampaignInvalidException>(() => _folder.Import(Job)).Message);
    }

    [Theory]
    [InlineData("pegasus.data.configuration = sharedfs")]
    [InlineData("pegasus.clusters.size = 2")]
    public void The_remedy_for_a_missing_batch_system_names_the_site_of_each_activity(string property)
    {
        _folder.Options = new() { FollowsPlanner = true };
        _folder.Write("pegasus.properties", $"condor.grid_resource = batch slurm\n{property}");

        CampaignGraph graph = _folder.Import("jobs: [{id: a, name: tool}, {id: b, name: tool}]");

        ActivitySpec[] submitted = [.. graph.Activities.Where(one => one.Plugin == "slurm")];
        Assert.Contains(submitted, one => !one.Name.StartsWith("tool_", StringComparison.Ordinal));
        Assert.All(
            submitted,
            one => Assert.Contains("'swarm.plugin.condorpool = shell'", PegasusTerms.RemedyForPlugin(graph, one)));
    }

    [Fact]
    public void A_misspelt_data_configuration_gets_a_warning()
    {
        _folder.Import("jobs: [{id: a, name: tool, profiles: {pegasus: {data.configuration: sharefs}}}]");

        _folder.AssertWarnings("workflow.yml:3: the data configuration 'sharefs' is unknown");
    }
}
