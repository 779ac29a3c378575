namespace Swarm.Cli.Mcp.Tools;

/// <summary>What a tool can do.</summary>
internal enum ToolEffect
{
    Reads,
    RunsCode,
    Cancels,
}
