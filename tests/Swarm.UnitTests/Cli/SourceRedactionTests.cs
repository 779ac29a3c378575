using Swarm.Cli.Campaign;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The recorded source loses its literal secrets, and nothing else. A '§' stands for the secret.</summary>
public sealed class SourceRedactionTests
{
    [Fact]
    public void A_login_in_an_argument_of_its_own_is_hidden() => Assert.Equal(
        """step.Run("curl", "-u", "***", "x").Run("sort", "-u", "names");""",
        CSharpRedactor.Redact("""step.Run("curl", "-u", "ann:pw", "x").Run("sort", "-u", "names");"""));

    [Theory]
    [InlineData("""step.Run("mysql", "-h", "db", "-pletmein", "x")""", """step.Run("mysql", "-h", "db", "***", "x")""")]
    [InlineData("""step.Run("sshpass", "-p", "letmein", "ssh")""", """step.Run("sshpass", "-p", "***", "ssh")""")]
    [InlineData("""step.Bash($"curl -u {"ann:pw"} x")""", """step.Bash($"curl -u {"***"} x")""")]
    [InlineData("""var p = "pw"; Bash($"curl -u ann:{p} x");""", """var p = "***"; Bash($"curl -u ann:{p} x");""")]
    [InlineData("""step.Run("mkdir", "-p", "out")""", """step.Run("mkdir", "-p", "out")""")]
    public void So_is_the_password_of_a_common_tool(string source, string shown) =>
        Assert.Equal(shown, CSharpRedactor.Redact(source));

    [Fact]
    public void Every_method_of_a_campaign_that_makes_something_is_known() => Assert.Empty(
        typeof(global::Swarm.Sdk.Campaign).GetMethods()
            .Where(one => !one.IsSpecialName && one.ReturnType != one.DeclaringType && one.GetParameters().Length > 0)
            .Where(one => !one.IsDefined(typeof(ObsoleteAttribute), inherit: false))
            .Select(one => one.Name).Except(CSharpRedactor.NamingMethods));

    [Theory]
    [InlineData("""var token = c.Parameter("api_token", "Token", "");""")]
    [InlineData("""var token = c.Parameter("api_token", "Token", "§"); var n = c.Parameter("n", "Reads", "many");""")]
    [InlineData("""var t = c.Parameter<string?>("password", "For the archive, or none", defaultValue: "§");""")]
    [InlineData("""const string Usual = "§"; var t = c.Parameter("api_token", "Token", Usual);""")]
    [InlineData("""var password = Environment.GetEnvironmentVariable("PW") ?? "§"; var host = "db";""")]
    [InlineData("""string[] secrets = ["§", "§"]; string apiKey = Decode(@"§"), user = "ann";""")]
    [InlineData("""new Login { Password = "§", User = "ann" }; Open(token: "§", "x"); if (token == "§") Go("a");""")]
    [InlineData("""a.Env("DB_PASSWORD", "§").Env("LC_ALL", "C"); v["token"] = "§"; v["n"] = "1";""")]
    [InlineData("""c.Command("get", "curl", "--password", "§", "-v"); Run("get --token " + "§");""")]
    [InlineData("""var token = c.Step("get-token").Bash("login > x").Secret("archive-token", "TOKEN");""")]
    [InlineData("""c.Step("a").Bash("DB_PASS=§ run --token §"); // password: §""")]
    [InlineData("""s.Bash($"get --token {token} --password \"$PW\" > {Out("a")}; TOKEN={t ?? "§"} x --auth §");""")]
    [InlineData("s.Bash($$\"\"\"\n  awk '{print \"a\"}' {{Out(\"a\")}}\n  export API_KEY=§\n  \"\"\"); var c = '\"';")]
    [InlineData("""string Password { get; } = "§"; string User { get; } = "a"; string Token { get => "§"; }""")]
    [InlineData("""var token = "§""")]
    public void A_program_keeps_its_code(string source) =>
        Assert.Equal(With(source, "***"), CSharpRedactor.Redact(With(source, "hunter2")));

    [Theory]
    [InlineData("""Run("DB_PASS=\"hun ter\" go \"a\"");""", """Run("DB_PASS=*** go \"a\"");""")]
    [InlineData("""Get("https://ann:hunter@example.org/a");""", """Get("https://example.org/a");""")]
    [InlineData("""var secret = 123456; var t = $"{x:#.0}";""", """var secret = ***; var t = $"{x:#.0}";""")]
    public void A_secret_of_another_form_is_hidden_whole(string source, string expected) =>
        Assert.Equal(expected, CSharpRedactor.Redact(source));

    [Fact]
    public void The_sample_campaigns_are_recorded_as_they_are() => Assert.All(
        Directory.GetFiles(Path.Combine(SourceTree.Root, "campaigns"), "campaign.cs", SearchOption.AllDirectories)
            .Select(File.ReadAllText),
        source => Assert.Equal(source, CSharpRedactor.Redact(source)));

    [Theory]
    [InlineData("sec: {env: {DB_PASSWORD: §}}")]
    [InlineData("sec: {env: {TOKEN: §, LC_ALL: C}, cores: 2} # was password=§\n")]
    [InlineData("get-token:\n  cores: 2\n  env:\n    API_KEY: §\n    EMPTY_TOKEN:\n    N: 1\n")]
    [InlineData("a: {options: {flags: \"--token §\", secrets: [§, §], queue: long}}")]
    [InlineData("a: [DB_PASS=§ ")]
    public void A_profile_keeps_its_structure(string text) =>
        Assert.Equal(With(text, "***"), YamlRedactor.Redact(With(text, "hunter2")));

    [Theory]
    [InlineData("é😀: {PASSWORD: 'hun, ter}', N: 1}", "é😀: {PASSWORD: ***, N: 1}")]
    [InlineData("PASSWORD: hun ter\nTOKEN: |\n  hun\n  ter\nN: 1", "PASSWORD: ***\nTOKEN: ***\nN: 1")]
    [InlineData("A: &a hunter\nTOKEN: *a", "A: ***\nTOKEN: *a")]
    public void A_value_of_a_profile_is_hidden_whole(string text, string expected) =>
        Assert.Equal(expected, YamlRedactor.Redact(text));

    private static string With(string text, string secret) => text.Replace("§", secret, StringComparison.Ordinal);
}
