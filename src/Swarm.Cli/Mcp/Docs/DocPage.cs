namespace Swarm.Cli.Mcp.Docs;

/// <summary>A page of the manual or of the SDK reference, in Markdown.</summary>
internal sealed record DocPage(string Name, string[] Lines);
