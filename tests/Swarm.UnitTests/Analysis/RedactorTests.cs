using Swarm.Analysis.Ai;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Credentials and personal data are removed, and the rest of an error message is kept.</summary>
public sealed class RedactorTests
{
    private readonly Redactor _redactor = new(["ann"], ["/nfs/people/ann/"], ["open-sesame"]);

    [Theory]
    [InlineData("get https://example.org/a.fq?X-Sig=abc&b=1: 403", "get https://example.org/a.fq?<query>: 403")]
    [InlineData("postgres://joe:p@ss@db/x refused", "postgres://<user>@db/x refused")]
    [InlineData("DB_PASSWORD=hunter2 rejected", "DB_PASSWORD=<secret> rejected")]
    [InlineData("{\"api_key\": \"two words\"} is bad", "{\"api_key\": <secret>} is bad")]
    [InlineData("tool --token abcdef --fast", "tool --token <secret> --fast")]
    [InlineData("password 'x y' is wrong", "password <secret> is wrong")]
    [InlineData("curl -u joe:pw failed", "curl -u <secret> failed")]
    [InlineData("sent Authorization: Basic abc def", "sent Authorization: <secret>")]
    [InlineData("Bearer abcdefghij expired", "Bearer <secret> expired")]
    [InlineData("key sk-abcdefghijkl or swarm-join-abcdefghij", "key <secret> or <secret>")]
    [InlineData("id 0123456789abcdef0123456789abcdef", "id <secret>")]
    [InlineData("id aB3dE5fG7h/J9kL1mN3pQ5rS7tU", "id <secret>")]
    [InlineData("said open-sesame", "said <secret>")]
    [InlineData("'/home/bob/study/a.csv': not found by bob", "'<home>/a.csv': not found by <user>")]
    [InlineData("/gpfs/home2/bob and /Users/eve/x", "<home> and <home>/x")]
    [InlineData("~bob/a/b and /nfs/people/ann/c/d", "<home>/b and <home>/d")]
    [InlineData("/scratch/ann/annotations_ann.txt", "/scratch/<user>/annotations_<user>.txt")]
    [InlineData("eve@example.org at 192.0.2.7", "<user>@<host> at <address>")]
    [InlineData("login failed for user \"joe\"", "login failed for user \"<user>\"")]
    [InlineData("3 of campaign x (fair share of joe)", "3 of campaign x (fair share of <user>)")]
    public void Sensitive_text_is_replaced(string text, string expected) =>
        Assert.Equal(expected, _redactor.Redact(text));

    [Theory]
    [InlineData("ModuleNotFoundError: No module named 'scipy'")]
    [InlineData("/usr/lib/x86_64-linux-gnu/libstdc++.so.6: version `GLIBCXX_3.4.32' not found")]
    [InlineData("java.lang.ArrayIndexOutOfBoundsException: Index 5 out of bounds")]
    [InlineData("syntax error near unexpected token in line 3")]
    [InlineData("Request more memory, for example .Needs(cores: 1, memory: \"3GiB\")")]
    public void An_ordinary_message_is_unchanged(string text) => Assert.Equal(text, _redactor.Redact(text));
}
