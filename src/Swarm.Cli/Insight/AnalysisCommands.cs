using System.CommandLine;

namespace Swarm.Cli.Insight;

/// <summary>The commands for failure analysis and statistics, with their help examples.</summary>
internal static class AnalysisCommands
{
    internal static IReadOnlyList<string> Examples { get; } =
    [
        "swarm campaign analyze",
        "swarm campaign analyze last --show-prompt",
        "swarm campaign analyze last --ai --ai-endpoint http://127.0.0.1:8000/v1 --ai-model my-model",
        "swarm campaign stats",
        "swarm campaign stats last --csv attempts --to attempts.csv",
    ];

    /// <summary>Each command with the name of its group; empty for the top level.</summary>
    internal static IEnumerable<(string Group, Command Command)> Create(CommandBinder binder) =>
    [
        ("campaign", binder.WithLocal(AnalyzeCommand.Create(binder))),
        ("campaign", binder.WithLocal(StatsCommand.Create(binder))),
    ];
}
