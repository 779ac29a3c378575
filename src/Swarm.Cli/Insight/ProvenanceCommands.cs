using System.CommandLine;

namespace Swarm.Cli.Insight;

/// <summary>The commands for provenance, with their help examples.</summary>
internal static class ProvenanceCommands
{
    internal static IReadOnlyList<string> Examples { get; } =
    [
        "swarm campaign export last --format prov --to run.prov.json",
        "swarm campaign export last --format ro-crate --to crate",
        "swarm data ls last --where tissue=liver",
        "swarm data lineage last/merge",
        "swarm data lineage results/merge/table.csv",
    ];

    /// <summary>Each command with the name of its group; empty for the top level.</summary>
    internal static IEnumerable<(string Group, Command Command)> Create(CommandBinder binder) =>
        [("data", binder.WithLocal(Data.LineageCommand.Create(binder)))];
}
