namespace Swarm.Cli.Mcp.Tools;

/// <summary>A tool that an assistant can call.</summary>
internal sealed record ToolDefinition(
    string Name,
    ToolEffect Effect,
    string Description,
    IReadOnlyList<ToolParameter> Parameters,
    Func<ToolArguments, CancellationToken, Task<ToolReply>> CallAsync);
