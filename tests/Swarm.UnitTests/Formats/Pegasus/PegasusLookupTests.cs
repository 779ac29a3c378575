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
}
