using System.CommandLine;

namespace Swarm.Cli.Insight;

/// <summary>The commands for failure analysis and statistics, with their help examples.</summary>
internal static class AnalysisCommands
{
    internal static IReadOnlyList<string> Examples { get; } = [];

    /// <summary>Each command with the name of its group; empty for the top level.</summary>
    internal static IEnumerable<(string Group, Command Command)> Create(CommandBinder binder) => [];
}
