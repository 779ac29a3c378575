using System.Net;
using System.Text;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Matrices;

namespace Swarm.Overlay.Evaluation;

/// <summary>
/// Draws an overlay as SVG. The nodes are on a circle with near ones adjacent, links are coloured by latency from green
/// to red, and the diameter path is black.
/// </summary>
internal static class OverlayPicture
{
    private const int Size = 800;
    private const int Middle = Size / 2;
    private const int Radius = 300;
    private const int MaxNamed = 80;

    internal static string Draw(LatencyTable table, OverlayGraph graph)
    {
        IReadOnlyList<int> order = Circle(table.Latencies);
        double[] angles = new double[order.Count];
        for (int at = 0; at < angles.Length; at++)
        {
            angles[order[at]] = 2 * Math.PI * at / angles.Length;
        }

        StringBuilder svg = new();
        Line(svg, $"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {Size} {Size}' font-family='sans-serif'>");
        Line(svg, $"<rect width='{Size}' height='{Size}' fill='white'/>");
        Links(svg, table.Latencies, graph, angles);
        OverlayDiameter worst = graph.Diameter();
        foreach ((int from, int to) in worst.Path.Zip(worst.Path.Skip(1)))
        {
            Link(svg, angles[from], angles[to], "black", 3);
        }

        for (int node = 0; node < angles.Length; node++)
        {
            Node(svg, WebUtility.HtmlEncode(table.Names[node]), angles[node], angles.Length <= MaxNamed);
        }

        Line(svg, $"<text x='{Middle}' y='{Size - 12}' text-anchor='middle' font-size='14'>"
            + $"diameter {worst.Latency / 1000.0:0.0} ms, {graph.Count} nodes, {graph.MaxDegree} links each</text>");
        return svg.Append("</svg>\n").ToString();
    }

    // A nearest-neighbour ring.
    private static IReadOnlyList<int> Circle(LatencyMatrix latencies) => OverlayBuilders.All(steps: 0)
        .Single(builder => builder.Name == "all-nearest").Build(latencies, 1, new Rng(1)).Rings!.ToOrders()[0];

    // Draw the longest links first, so that the many short ones stay visible.
    private static void Links(StringBuilder svg, LatencyMatrix latencies, OverlayGraph graph, double[] angles)
    {
        (int From, int To)[] links = [.. Enumerable.Range(0, graph.Count)
            .SelectMany(from => graph.LinksOf(from).Where(to => from < to).Select(to => (from, to)))
            .OrderByDescending(link => latencies[link.from, link.to])];
        double longest = latencies[links[0].From, links[0].To];
        foreach ((int from, int to) in links)
        {
            int hue = (int)(120 * (1 - (latencies[from, to] / longest)));
            Link(svg, angles[from], angles[to], $"hsl({hue},75%,45%)", 1);
        }
    }

    // The curve bends halfway to the centre, so that links between neighbours stay near the rim.
    private static void Link(StringBuilder svg, double from, double to, string colour, int width)
    {
        (double x1, double y1) = (X(from, Radius), Y(from, Radius));
        (double x2, double y2) = (X(to, Radius), Y(to, Radius));
        string bend = $"{(Middle + ((x1 + x2) / 2)) / 2:0.0} {(Middle + ((y1 + y2) / 2)) / 2:0.0}";
        Line(svg, $"<path d='M{x1:0.0} {y1:0.0}Q{bend} {x2:0.0} {y2:0.0}' fill='none' stroke='{colour}' "
            + $"stroke-width='{width}'/>");
    }

    private static void Node(StringBuilder svg, string name, double angle, bool isNamed)
    {
        string place = $"cx='{X(angle, Radius):0.0}' cy='{Y(angle, Radius):0.0}'";
        Line(svg, $"<circle {place} r='4'><title>{name}</title></circle>");
        if (isNamed)
        {
            double degrees = angle * 180 / Math.PI;
            bool isLeft = degrees is > 90 and < 270;
            string turned = $"rotate({(isLeft ? degrees + 180 : degrees):0.0})";
            string anchor = isLeft ? "end" : "start";
            Line(svg, $"<text transform='translate({X(angle, Radius + 10):0.0} {Y(angle, Radius + 10):0.0}) {turned}' "
                + $"font-size='11' text-anchor='{anchor}' dominant-baseline='central'>{name}</text>");
        }
    }

    private static double X(double angle, double radius) => Middle + (radius * Math.Cos(angle));

    private static double Y(double angle, double radius) => Middle + (radius * Math.Sin(angle));

    private static void Line(StringBuilder svg, string text) => svg.Append(text).Append('\n');
}
