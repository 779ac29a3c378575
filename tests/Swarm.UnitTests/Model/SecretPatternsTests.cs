using Swarm.Analysis.Ai;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>
/// Exports and the prompts of language models lose the same secrets, and keep the same harmless text.
/// </summary>
public sealed class SecretPatternsTests
{
    // Tokens are put together here, so that no scanner takes this file for a leak.
    private const string Filler = "abcdefghijklmnopqrstuvwx";

    [Theory]
    [InlineData("DB_PASS=# run")]
    [InlineData("db.pass: # run")]
    [InlineData("PASS=# run")]
    [InlineData("SSHPASS=# run")]
    [InlineData("PGPASSWORD=# run")]
    [InlineData("MYSQL_PWD=# run")]
    [InlineData("Uid=a;Pwd=#")]
    [InlineData("STRIPE_KEY=# run")]
    [InlineData("AWS_SECRET_ACCESS_KEY=# run")]
    [InlineData("GITHUB_TOKEN_2=# run")]
    [InlineData("PASSWORD1=# run")]
    [InlineData("passwordHash=# run")]
    [InlineData("SESSION_COOKIE=#")]
    [InlineData("run --db-pass # -v")]
    [InlineData("run --pass=# -v")]
    [InlineData("run --no-auth --password # -v")]
    [InlineData("run --auth # -v")]
    [InlineData("run --license-key # -v")]
    [InlineData("run --set=DB_PASS=# -v")]
    [InlineData("{\"clientSecret\": # }")]
    public void The_value_of_a_secret_name_is_removed(string template) => AssertRemoved(template, "hunter");

    [Theory]
    [InlineData("/usr/bin/mysql -u lab -P 3306 -p# cohort", "/usr/bin/mysql -u lab -P 3306 -p*** cohort")]
    [InlineData("mariadb-dump -p# cohort", "mariadb-dump -p*** cohort")]
    [InlineData("sshpass -p # ssh -p 22 host", "sshpass -p *** ssh -p 22 host")]
    [InlineData("sshpass -p# scp a b", "sshpass -p*** scp a b")]
    [InlineData("lftp -u lab,# example.org", "lftp -u *** example.org")]
    [InlineData("smbclient //h/share -U lab%# -c ls", "smbclient //h/share -U *** -c ls")]
    [InlineData("sqlplus -s lab/#@cohort @sql/a", "sqlplus -s *** @sql/a")]
    [InlineData("mongodump -u lab -p # -d a", "mongodump -u lab -p *** -d a")]
    [InlineData("podman login -u lab -p # registry", "podman login -u lab -p *** registry")]
    [InlineData("sqlcmd -U lab -P # -i a", "sqlcmd -U lab -P *** -i a")]
    [InlineData("ldapsearch -w # -b a", "ldapsearch -w *** -b a")]
    [InlineData("redis-cli -a # ping", "redis-cli -a *** ping")]
    [InlineData("7z x -p# a.7z", "7z x -p*** a.7z")]
    [InlineData("iinit #", "iinit ***")]
    public void The_password_of_a_common_tool_is_removed_from_scripts_and_arguments(string template, string expected)
    {
        string command = template.Replace("#", "hunter", StringComparison.Ordinal);

        Assert.Equal($"date; {expected} | wc", ExportRedactor.Text($"date; {command} | wc"));
        Assert.Equal($"ssh host '{expected}'", ExportRedactor.Text($"ssh host '{command}'"));
        Assert.Equal(
            expected.Split(' '),
            ExportRedactor.Arguments(template.Split(' ').Select(word => word.Replace("#", "a 'b;c")), []));
    }

    [Theory]
    [InlineData("mysql -e 'a; b' \\\n  -p'x y' db", "mysql -e 'a; b' \\\n  -p*** db")]
    [InlineData("smbclient -U 'lab%x y' //h/s", "smbclient -U *** //h/s")]
    [InlineData("sqlplus \"lab/x y@db\"", "sqlplus ***")]
    [InlineData("curl -u me:'x y!' z", "curl -u me:*** z")]
    [InlineData("curl -u \"me:x 'y\" z", "curl -u *** z")]
    [InlineData("tool --user 'me:x y' z 'a'", "tool --user 'me:***' z 'a'")]
    [InlineData("mysql -p'it'\\''s' db", "mysql -p*** db")]
    [InlineData("curl -u me:x;y; cp a b", "curl -u me:***; cp a b")]
    [InlineData("curl -sSu me:x y; sort -ru a:b", "curl -sSu me:*** y; sort -ru a:b")]
    [InlineData("mysql -p db; mkdir -pv a", null)]
    [InlineData("mysql db\nmkdir -pv a", null)]
    [InlineData("podman run -p 80:80 image", null)]
    [InlineData("gzip -P 4 a", null)]
    public void Only_the_password_of_the_tool_itself_is_removed(string script, string? expected) =>
        Assert.Equal(expected ?? script, ExportRedactor.Text(script));

    [Theory]
    [InlineData("ghp_")]
    [InlineData("ghs_")]
    [InlineData("github_pat_")]
    [InlineData("glpat-")]
    [InlineData("sk-")]
    [InlineData("sk-proj-")]
    [InlineData("hf_")]
    [InlineData("xoxb-")]
    [InlineData("AIza")]
    [InlineData("eyJ")]
    [InlineData("swarm-join-")]
    [InlineData("swarm-site-")]
    public void A_token_is_removed_wherever_it_is(string prefix)
    {
        AssertRemoved("echo # | login", prefix + Filler);
        Assert.Equal("https://example.org/***/a", ExportRedactor.Reference($"https://example.org/{prefix}{Filler}/a"));
        Assert.Equal("by ***", ExportRedactor.Metadata("note", $"by {prefix}{Filler}"));
    }

    [Fact]
    public void Access_key_ids_and_private_keys_are_removed()
    {
        AssertRemoved("id # end", "AKIA" + Filler[..16].ToUpperInvariant());
        AssertRemoved("echo '#' > a", $"-----BEGIN {"PRIVATE"} KEY-----\n{Filler}\n-----END {"PRIVATE"} KEY-----");
    }

    [Theory]
    [InlineData("PASSES=3 run")]
    [InlineData("run --bypass cache bypass=all compass: north")]
    [InlineData("ffmpeg --keyframes 250 -pass 2 --two-pass=true")]
    [InlineData("MONKEY=rhesus KEYS=a sort")]
    [InlineData("run --tokenizer bert --secretome list.txt --author ann pass_rate=0.95")]
    [InlineData("run --token-file a.txt --token-length=512 --password-stdin registry")]
    [InlineData("bcftools view -f PASS a.vcf")]
    [InlineData("docker run -v $PWD:/data image")]
    [InlineData("pip install sk-learn-extra hf_transfer")]
    public void Harmless_text_is_kept(string text)
    {
        Assert.Equal(text, ExportRedactor.Text(text));
        Assert.Equal(text.Split(' '), ExportRedactor.Arguments(text.Split(' '), []));
        Assert.Equal(text, new Redactor([], [], []).Redact(text));
    }

    [Theory]
    [InlineData("run --batch-key sample")]
    [InlineData("sort --key=2")]
    [InlineData("run --signature=SBS1")]
    public void Only_a_prompt_loses_the_value_of_a_doubtful_name(string text)
    {
        Assert.Equal(text, ExportRedactor.Text(text));
        Assert.EndsWith("<secret>", new Redactor([], [], []).Redact(text), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DB_PASS", "hunter", "***")]
    [InlineData("pass", "2", "2")]
    [InlineData("tissue", "liver", "liver")]
    public void Metadata_loses_the_value_of_a_secret_key(string key, string value, string expected) =>
        Assert.Equal(expected, ExportRedactor.Metadata(key, value));

    [Theory]
    [InlineData("run --password \\\n  hunter -v", "run --password \\\n  *** -v")]
    [InlineData("DB_PASS=\\\nhunter run", "DB_PASS=\\\n*** run")]
    [InlineData("DB_PASS=\"a\\\"hunter\" run", "DB_PASS=*** run")]
    [InlineData("DB_PASS=hun\\ ter\\;1 run", "DB_PASS=*** run")]
    [InlineData("run --password hun\\ ter -v", "run --password *** -v")]
    [InlineData("run --auth \\\n --password hunter", "run --auth \\\n --password ***")]
    [InlineData("mysql://bob:hun/ter@db/x", "mysql://db/x")]
    [InlineData("https://example.org:8080/ann@lab", "https://example.org:8080/ann@lab")]
    [InlineData("Server=db;Password=hunter", "Server=db;Password=***")]
    public void Commands_and_metadata_lose_the_whole_value(string text, string expected)
    {
        Assert.Equal(expected, ExportRedactor.Text(text));
        Assert.Equal(expected, ExportRedactor.Metadata("note", text));
    }

    [Fact]
    public void The_value_in_one_argument_is_hidden_to_its_end_unless_that_is_a_script() => Assert.Equal(
        ["env", "DB_PASS=***", "--token=***", "sh", "-ec", "DB_PASS=*** run"],
        ExportRedactor.Arguments(["env", "DB_PASS=hun ter", "--token=hun;ter", "sh", "-ec", "DB_PASS=hunter run"], []));

    [Fact]
    public void Output_loses_the_values_of_secret_variables_and_the_start_of_a_key() => Assert.Equal(
        "using *** for NA12878-liver\n***",
        ExportRedactor.Output(
            $"using hunter-one for NA12878-liver\n-----BEGIN {"PRIVATE"} KEY-----\n{Filler}",
            new Dictionary<string, string> { ["MY_TOKEN"] = "hunter-one", ["SAMPLE"] = "NA12878-liver" }));

    private static void AssertRemoved(string template, string secret)
    {
        string text = template.Replace("#", secret, StringComparison.Ordinal);
        string hidden = template.Replace("#", "***", StringComparison.Ordinal);

        Assert.Equal(hidden, ExportRedactor.Text(text));
        Assert.Equal(
            template.Replace("#", "<secret>", StringComparison.Ordinal), new Redactor([], [], []).Redact(text));
        if (!template.Contains(": ", StringComparison.Ordinal) && !secret.Contains(' ', StringComparison.Ordinal))
        {
            Assert.Equal(hidden.Split(' '), ExportRedactor.Arguments(text.Split(' '), []));
        }
    }
}
