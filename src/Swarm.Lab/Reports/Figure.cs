namespace Swarm.Lab.Reports;

/// <summary>A plot of a report.</summary>
/// <param name="Name">The name of its file, without the extension.</param>
internal sealed record Figure(string Name, string Caption, string Svg)
{
    internal static Figure Of(string name, string caption, Plot plot) => new(name, caption, plot.ToSvg(caption));
}
