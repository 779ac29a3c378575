using Swarm.Cli.Mcp.Processes;
using Swarm.Cli.Mcp.Tools;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>What an assistant gets of a command's output.</summary>
public sealed class McpOutputTests
{
    [Theory]
    [InlineData("it is opensesame, in /data/in", "it is ***, in /data/in")]
    [InlineData("\e[1mpassword\e[0m=hunter22", "password=***")]
    [InlineData("GET https://ann:pw@example.org/a?sig=1", "GET https://example.org/a?***")]
    [InlineData("[a] MIIEvQIBADAN\n[a] Bg==\n[a] -----END PRIVATE KEY-----\n[a] done", "***\n[a] done")]
    [InlineData("01a2c26f080d7c0c83c828834af5c42b/total", "01a2c26f080d7c0c83c828834af5c42b/total")]
    public async Task Secrets_are_hidden_and_ids_and_paths_stay(string printed, string expected) =>
        Assert.Equal(expected, await CaptureAsync(printed));

    [Fact]
    public async Task A_cut_leaves_no_part_of_a_secret()
    {
        string text = await CaptureAsync(string.Concat(Enumerable.Repeat("opensesame\n", 100_000)));

        Assert.Equal(OutputCapture.Gap.Trim(), text.Trim('*', '\n'));
    }

    [Fact]
    public void A_long_reply_keeps_both_ends_of_both_streams()
    {
        string filler = new('x', 50_000);

        ToolReply reply = ToolReply.Of(new CommandOutcome(2, $"A{filler}B", $"C{filler}D"));

        Assert.InRange(reply.Text.Length, 0, ToolReply.MaxLength);
        Assert.Matches(@"(?s)^A.*B\n\nC.*D\n\nExit code 2\.$", reply.Text);
    }

    private static Task<string> CaptureAsync(string text) => OutputCapture.ReadAsync(
        new StringReader(text),
        new Dictionary<string, string> { ["MY_TOKEN"] = "opensesame", ["PWD"] = "/data/in" },
        CancellationToken.None);
}
