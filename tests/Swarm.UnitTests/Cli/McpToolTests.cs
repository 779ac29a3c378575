using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.Cli.Mcp.Docs;
using Swarm.Cli.Mcp.Processes;
using Swarm.Cli.Mcp.Tools;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The calls of <c>swarm mcp</c> that start no command: the documentation, and mistakes.</summary>
public sealed class McpToolTests
{
    private static readonly ToolDefinition[] s_docTools = DocTools.Create();

    [Theory]
    [InlineData("read_docs", """{"page": "../../LICENSE"}""", "There is no page")]
    [InlineData("read_docs", """{"page": "workers"}""", "reference/workers.md, tutorials/workers.md")]
    [InlineData("read_docs", """{"line": 99999}""", "Use a lower 'line'")]
    [InlineData("search_docs", """{"query": null}""", "Add 'query'")]
    [InlineData("show_campaign", """{"agent": "other"}""", "There is no parameter 'agent'")]
    [InlineData("show_campaign", """{"campaign": "a\u0000b"}""", "without NUL")]
    [InlineData("follow_campaign", """{"wait_seconds": 301}""", "from 1 to 300")]
    [InlineData("cancel_campaign", "{}", "Add 'campaign'")]
    [InlineData("run_campaign", """{"file": "a.cs", "arguments": "--n 3"}""", "must be an array")]
    [InlineData("run_campaign", """{"file": "a.cs", "until": [""]}""", "has an empty value")]
    [InlineData("run_campaign", """{"file": "a.cs", "sites": ["a=b"]}""", "only to a Pegasus workflow")]
    [InlineData("run_campaign", """{"file": "a.cs", "folder": "absent"}""", "There is no folder")]
    [InlineData("run_campaign", """{"file": "a.cs", "arguments": ["--word", "-h"]}""", "--name=-h")]
    public async Task A_mistake_is_explained(string tool, string arguments, string expected)
    {
        ToolReply reply = await CallAsync(tool, arguments);

        Assert.True(reply.IsError);
        Assert.Contains(expected, reply.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("read_docs", """{"page": "../authors/data.md#how-data-moves", "line": 1.0}""", "# Data")]
    [InlineData("read_docs", """{"page": "sdk"}""", "- sdk/Campaign: ")]
    [InlineData("read_docs", """{"page": "activity"}""", "Activity.Writes(params string[] outputs)")]
    [InlineData("search_docs", """{"query": "ForEachFile"}""", "int max = 10000)")]
    [InlineData("search_docs", """{"query": "slurm", "skip": 10}""", "Continue with skip=20")]
    [InlineData("search_docs", """{"query": "(*"}""", "0 matches")]
    public async Task The_documentation_is_read_and_searched(string tool, string arguments, string expected) =>
        Assert.Contains(expected, (await CallAsync(tool, arguments)).Text, StringComparison.Ordinal);

    [Fact]
    public async Task The_parts_of_every_page_add_up_to_it()
    {
        foreach (DocPage page in DocLibrary.Installed().Pages)
        {
            List<string> read = [];
            for (string line = "1"; line != "";)
            {
                ToolReply reply = await CallAsync("read_docs", $$"""{"page": "{{page.Name}}", "line": {{line}}}""");
                read.AddRange(reply.Text.Split('\n')[..^1]);
                line = Regex.Match(reply.Text, @"line=(\d+)\.\]$").Groups[1].Value;
            }

            Assert.Equal(page.Lines, read);
        }
    }

    [Theory]
    [InlineData("sdk/Campaign")]
    [InlineData("sdk/Activity")]
    [InlineData("sdk/Input")]
    public void Every_member_has_its_comment(string name)
    {
        string[] lines = DocLibrary.Installed().Find(name).Lines;

        Assert.DoesNotContain(
            lines.Zip(lines.Skip(1)),
            pair => pair is (['#', ..], "") && !pair.First.EndsWith("ToString()", StringComparison.Ordinal));
    }

    private static async Task<ToolReply> CallAsync(string name, string arguments)
    {
        await using CommandRunner runner =
            new(new(() => throw new InvalidOperationException("A command was started.")), TimeProvider.System);
        ToolSet tools = new([.. s_docTools, .. QueryTools.Create(runner), .. RunTools.Create(runner)], allowsRun: true);
        return await tools.CallAsync(
            tools.All.Single(tool => tool.Name == name),
            JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(arguments)!,
            CancellationToken.None);
    }
}
