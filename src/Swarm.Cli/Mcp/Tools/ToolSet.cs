using System.Text.Json;
using Swarm.Model;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>The server's tools, with the checks that apply to every call.</summary>
internal sealed class ToolSet(IReadOnlyList<ToolDefinition> all, bool allowsRun)
{
    /// <summary>The flag that turns on the tools that do more than read.</summary>
    internal const string AllowFlag = "--allow-run";

    private const string Off = $"This tool is off. The user can turn it on by starting 'swarm mcp' with {AllowFlag}, "
        + "which lets an assistant run programs and cancel campaigns with the user's rights.";

    /// <summary>All tools. Those that are off are listed too, so that an assistant can name the remedy.</summary>
    internal IReadOnlyList<ToolDefinition> All => all;

    internal string DescriptionOf(ToolDefinition tool) => IsOn(tool) ? tool.Description : $"{Off} {tool.Description}";

    /// <summary>Calls a tool. A failure is a reply, so that the assistant can correct its call.</summary>
    internal async Task<ToolReply> CallAsync(
        ToolDefinition tool, IDictionary<string, JsonElement> arguments, CancellationToken cancellationToken)
    {
        if (!IsOn(tool))
        {
            return new ToolReply(Off, IsError: true);
        }

        ToolReply reply;
        try
        {
            reply = await tool.CallAsync(new ToolArguments(tool.Parameters, arguments), cancellationToken);
        }
        catch (Exception failure) when (failure is FormatException or SwarmException or HostConfigurationException
            or IOException or UnauthorizedAccessException)
        {
            reply = new ToolReply(ExportRedactor.Text(failure.Message), IsError: true);
        }

        return reply with { Text = ToolReply.Shorten(reply.Text, ToolReply.MaxLength) };
    }

    private bool IsOn(ToolDefinition tool) => allowsRun || tool.Effect == ToolEffect.Reads;
}
