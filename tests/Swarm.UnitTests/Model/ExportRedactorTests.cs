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
    [InlineData("go --x='--token t' --y=-u a:pw --z='-pass 2'", "go --x='--token ***' --y=-u a:*** --z='-pass 2'")]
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

    [Fact]
    public void The_secret_parameters_of_a_map_are_hidden_by_their_name_or_their_use()
    {
        ActivitySpec map = new()
        {
            Name = "m",
            Plugin = "map",
            Arguments = ["tool", "--password", "{p}", "{token}", "{sigma}"],
            Options = new Dictionary<string, string> { ["each"] = "p\ttoken\tsigma\nalpha\tbravo\t0.5\n" },
        };

        Assert.Equal("each=p\ttoken\tsigma\n***\t***\t0.5\n", Assert.Single(ExportRedactor.OptionsOf(map)));
    }

    [Theory]
    [InlineData("login failed for qwerty", "login failed for ***")]
    [InlineData("…ng-secret and qwerty", "…*** and ***")]
    [InlineData("+ get https://me:pw@x.invalid/a?b", "+ get https://me:***@x.invalid/a?b")]
    [InlineData("…et al. 123", "…et al. 123")]
    public void Short_secrets_and_the_end_of_a_cut_one_are_hidden_in_output(string text, string shown) => Assert.Equal(
        shown,
        ExportRedactor.Output(
            text,
            new Dictionary<string, string> { ["DB_PASS"] = "qwerty", ["TOKEN"] = "long-secret", ["SECRET"] = "123" }));

    [Fact]
    public void A_secret_that_the_command_sets_is_hidden_in_its_output() => Assert.Equal(
        "no login with *** or *** from $HOME",
        ExportRedactor.Output(
            "no login with alpha1 or bravo2 from $HOME",
            new Dictionary<string, string>(),
            ["bash", "-c", "export DB_PASS='alpha1' TOKEN=$HOME; get --password bravo2"]));

    [Theory]
    [InlineData("export DB_PASS=$'a b'; true", "export DB_PASS=***; true")]
    [InlineData("publish npm_", "publish ***")]
    public void Dollar_quotes_and_npm_tokens_are_hidden(string text, string shown) =>
        Assert.Equal(shown, ExportRedactor.Text(text.EndsWith('_') ? text + new string('a', 36) : text));

    [Fact]
    public void All_parts_of_a_workers_token_are_hidden() => Assert.Equal(
        "echo *** > swarm-worker-1.log",
        ExportRedactor.WithoutTokens($"echo swarm-worker-1.YTo3NDEx.{new string('0', 64)}.k_e-y > swarm-worker-1.log"));

    [Fact]
    public void Each_kind_of_token_is_hidden_when_it_is_the_only_one() => Assert.All(
        "AKIA ASIA eyJ ghp_ github_pat_ glpat- sk- sk-proj- xoxb- swarm-join- swarm-site- hf_ npm_ AIza".Split(' '),
        prefix => Assert.Equal("use ***", ExportRedactor.WithoutTokens($"use {prefix}{new string('A', 24)}")));
}
