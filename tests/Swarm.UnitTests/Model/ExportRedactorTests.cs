using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>The removal of secrets from exports.</summary>
public sealed class ExportRedactorTests
{
    [Theory]
    [InlineData("https://ann:p@ss@example.org/a.fa?sig=x y#z", "https://example.org/a.fa?***")]
    [InlineData("s3://bucket/a?versionId=1", "s3://bucket/a?***")]
    [InlineData("sftp://ann@example.org/data/a@b", "sftp://example.org/data/a@b")]
    [InlineData("hpc://what?.txt", "hpc://what?.txt")]
    [InlineData("activity://a/what?.txt", "activity://a/what?.txt")]
    public void A_reference_loses_its_credentials_and_query(string reference, string expected) =>
        Assert.Equal(expected, ExportRedactor.Reference(reference));

    [Theory]
    [InlineData("curl 'https://example.org/a?key=1&b=2' -o a", "curl 'https://example.org/a?***' -o a")]
    [InlineData("psql postgres://ann:pw@example.org/db", "psql postgres://example.org/db")]
    [InlineData("curl -H 'Authorization: Basic YW5u' -u ann:pw x", "curl -H 'Authorization: ***' -u ann:*** x")]
    [InlineData("AWS_SECRET_ACCESS_KEY=\"a b\" run --api-key=k; ls", "AWS_SECRET_ACCESS_KEY=*** run --api-key=***; ls")]
    [InlineData("login --password hunter2 --verbose", "login --password *** --verbose")]
    [InlineData("post {\"token\": \"abc\"}", "post {\"token\": ***}")]
    [InlineData("sort -u a.txt --key=2 | tokenize --max-tokens=5", "sort -u a.txt --key=2 | tokenize --max-tokens=5")]
    public void A_script_loses_its_secrets_and_keeps_the_rest(string script, string expected) =>
        Assert.Equal(expected, ExportRedactor.Text(script));

    [Fact]
    public void Arguments_lose_the_values_of_secret_flags_and_of_variables() => Assert.Equal(
        ["get", "--token", "***", "-u", "***", "--for=***", "-j", "4"],
        ExportRedactor.Arguments(
            ["get", "--token", "t", "-u", "ann:pw", "--for=long-value", "-j", "4"], ["4", "long-value"]));
}
