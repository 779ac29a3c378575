using System.CommandLine;

namespace Swarm.Cli.Insight;

/// <summary>The commands for the dashboard, the report and the graph, with their help examples.</summary>
internal static class DashboardCommands
{
    internal static IReadOnlyList<string> Examples { get; } =
    [
        "swarm dashboard",
        "swarm dashboard --agent hpc,instrument --port 8080 --no-browser",
        "swarm dashboard --public-url https://hub.example.org/user/ada/proxy/{port}/",
        "swarm campaign report last --to report.html",
        "swarm campaign graph last --to graph.svg",
        "swarm campaign graph campaign.cs --format mermaid",
    ];

    /// <summary>Each command with the name of its group; empty for the top level.</summary>
    internal static IEnumerable<(string Group, Command Command)> Create(CommandBinder binder) =>
    [
        ("", binder.WithLocal(DashboardCommand.Create(binder))),
        ("campaign", binder.WithLocal(ReportCommand.Create(binder))),
        ("campaign", binder.WithLocal(GraphCommand.Create(binder))),
    ];
}
