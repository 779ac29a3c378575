using System.Text;
using Microsoft.Msagl.Core.Geometry;
using Microsoft.Msagl.Core.Geometry.Curves;
using Microsoft.Msagl.Core.Layout;
using Microsoft.Msagl.Core.Routing;
using Microsoft.Msagl.Layout.Layered;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Graphs;

/// <summary>A diagram laid out from left to right by MSAGL's layered algorithm, in SVG coordinates.</summary>
/// <param name="Boxes">The place of each node of the diagram.</param>
/// <param name="Paths">The path data of each edge of the diagram.</param>
public sealed record DiagramLayout(
    Diagram Diagram, double Width, double Height, IReadOnlyList<DiagramLayout.Box> Boxes, IReadOnlyList<string> Paths)
{
    private const int MaxLabelLength = 32;
    private const double Margin = 8;

    // The server cannot measure the browser's font, so this is a generous mean.
    private const double CharacterWidth = 7.4;

    public static DiagramLayout Of(Diagram diagram)
    {
        if (diagram.Nodes.Count == 0)
        {
            return new DiagramLayout(diagram, 2 * Margin, 2 * Margin, [], []);
        }

        string[] labels = [.. diagram.Nodes.Select(node => Printable.Of(node.Label, MaxLabelLength))];
        GeometryGraph graph = new();
        Node[] nodes = [.. diagram.Nodes.Select((node, i) => new Node(CurveFactory.CreateRectangle(
            Math.Max(node.IsGroup ? 164 : 72, 40 + (CharacterWidth * labels[i].Length)),
            node.IsGroup ? 58 : 28,
            default)))];
        Edge[] edges = [.. diagram.Edges.Select(edge => new Edge(nodes[edge.From], nodes[edge.To]))];
        Array.ForEach(nodes, graph.Nodes.Add);
        Array.ForEach(edges, graph.Edges.Add);
        SugiyamaLayoutSettings settings = new()
        {
            Transformation = PlaneTransformation.Rotation(Math.PI / 2),
            NodeSeparation = 8,
            LayerSeparation = 80,
            MinNodeHeight = 1,
            MinNodeWidth = 1,
            RandomSeedForOrdering = 1,
        };
        settings.EdgeRoutingSettings.EdgeRoutingMode = EdgeRoutingMode.SugiyamaSplines;
        new LayeredLayout(graph, settings).Run();

        double[] layers = [.. nodes.Select(node => Math.Round(node.Center.X)).Distinct()];
        ICurve[] curves = [.. edges.Select(edge => CurveOf(edge, layers))];
        Rectangle bounds =
            new(nodes.Select(node => node.BoundingBox).Concat(curves.Select(curve => curve.BoundingBox)));

        // MSAGL's y axis points up.
        Point origin = new(bounds.Left - Margin, bounds.Top + Margin);
        return new DiagramLayout(
            diagram,
            bounds.Width + (2 * Margin),
            bounds.Height + (2 * Margin),
            [
                .. nodes.Select((node, i) => new Box(
                    labels[i], node.BoundingBox.Left - origin.X, origin.Y - node.BoundingBox.Top, node.Width,
                    node.Height)),
            ],
            [.. curves.Select(curve => PathOf(curve, origin))]);
    }

    // An edge between neighbouring layers has nothing to avoid, and reads best from side to side.
    private static ICurve CurveOf(Edge edge, double[] layers)
    {
        (Point from, Point to) = (edge.Source.Center, edge.Target.Center);
        if (edge.Curve is not null && (to.X < from.X || layers.Any(x => x > from.X + 1 && x < to.X - 1)))
        {
            return edge.Curve;
        }

        (from.X, to.X) = (edge.Source.BoundingBox.Right, edge.Target.BoundingBox.Left);
        double middle = (from.X + to.X) / 2;
        return new CubicBezierSegment(from, new Point(middle, from.Y), new Point(middle, to.Y), to);
    }

    private static string PathOf(ICurve curve, Point origin)
    {
        StringBuilder path = new($"M{At(curve.Start)}");
        foreach (ICurve segment in curve is Curve composite ? composite.Segments : [curve])
        {
            path.Append(segment is CubicBezierSegment bezier
                ? $"C{At(bezier.B(1))} {At(bezier.B(2))} {At(bezier.B(3))}" : $"L{At(segment.End)}");
        }

        return path.ToString();

        string At(Point point) => $"{Format.Px(point.X - origin.X)},{Format.Px(origin.Y - point.Y)}";
    }

    /// <summary>A node's rectangle, and its label shortened to fit.</summary>
    public sealed record Box(string Label, double X, double Y, double Width, double Height);
}
