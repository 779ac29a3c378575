namespace Swarm.Cli.Mcp.Processes;

/// <summary>How a command ended, and what it printed, without secrets.</summary>
/// <param name="ExitCode">Its exit code; null if it was stopped at its time limit.</param>
/// <param name="Output">Its standard output.</param>
/// <param name="Messages">Its standard error.</param>
internal sealed record CommandOutcome(int? ExitCode, string Output, string Messages);
