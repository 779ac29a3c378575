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
    [InlineData("at Tool.Reads(file) in .Main()", "at Tool.Reads(file) in .Main()")]
    public void Advice_is_in_the_terms_of_Pegasus(string advice, string expected) =>
        Assert.Equal(expected, PegasusTerms.For(_folder.Import("jobs: [{id: a, name: tool}]"), advice));

    [Fact]
    public void A_misspelt_data_configuration_gets_a_warning()
    {
        _folder.Import("jobs: [{id: a, name: tool, profiles: {pegasus: {data.configuration: sharefs}}}]");

        _folder.AssertWarnings("workflow.yml:3: the data configuration 'sharefs' is unknown");
    }
}
