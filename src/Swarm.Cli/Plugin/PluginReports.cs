using Swarm.Cli.Output;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Plugin;

/// <summary>Formats plugins as reports.</summary>
internal static class PluginReports
{
    internal static Grid List(IReadOnlyList<PluginEntry> plugins) => Grid.Of(
        plugins,
        new Column<PluginEntry>("plugin", "plugin", p => Cell.Of(p.Name)),
        new("isMover", "role", p => new Cell(p.IsMover, p.IsMover ? "moves data" : "runs activities"), Rank: Rank.Low),
        new("usable", "usable", p => p.IsUsable ? new Cell(true, "yes", Tone.Good) : new Cell(false, "no", Tone.Bad)),
        new("version", "version", p => Cell.Of(p.Version), Rank: Rank.Low),
        new("description", "description", p => Cell.Of(p.Description)),
        new("findings", "findings", p => new Cell(p.Findings, string.Join("; ", p.Findings))
        {
            IsEssential = !p.IsUsable,
        }),
        new("offers", "offers", p => new Cell(p.Offers, string.Join("; ", p.Offers)), Rank: Rank.Low));
}
