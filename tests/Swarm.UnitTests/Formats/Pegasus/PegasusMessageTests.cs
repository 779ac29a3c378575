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
}
