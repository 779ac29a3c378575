using System.Net;
using System.Numerics;
using Swarm.Analysis.Statistics;
using Swarm.Sdk.Views;

namespace Swarm.Analysis.Network;

/// <summary>
/// Draws the paths in use as SVG: the agents and the log on a circle, and a line for each pair that passes its
/// forwarders and is wider with more traffic. It has no styles, which the dashboard's security policy would block.
/// </summary>
internal sealed class PathPicture
{
    private const int MaxLines = 150;
    private const int MaxNames = 24;
    private const int MaxLabeledLines = 10;
    private const int LabelWidth = 56;
    private const int LabelHeight = 14;
    private const float Radius = 170;

    // Where along a hop its label may stand. Lines cross in their middles.
    private static readonly float[] s_labelPlaces = [0.4f, 0.6f, 0.25f, 0.75f];

    // From the best kind to the worst.
    private static readonly (string Kind, string Stroke)[] s_kinds =
    [
        ("direct", "stroke='#14a394'"),
        ("reversed", "stroke='#3b78f0'"),
        ("relayed", "stroke='#e39417' stroke-dasharray='12 4'"),
        ("none", "stroke='#d13434' stroke-dasharray='3 4'"),
    ];

    private readonly NetworkReport _network;
    private readonly Line[] _lines;
    private readonly Dictionary<string, Vector2> _places;

    private PathPicture(NetworkReport network)
    {
        _network = network;
        _lines =
        [
            .. network.Paths.GroupBy(KeyOf).Take(MaxLines).Select(same => new Line(
                same.MaxBy(RankOf)!, same.Sum(path => path.SentBytes + path.ReceivedBytes), same.Count())),
        ];
        string[] names =
        [
            .. _lines.SelectMany(line => StopsOf(line.Path)).Union(network.Agents.Select(agent => agent.Name))
                .Order(StringComparer.Ordinal),
        ];
        _places = names.Index().ToDictionary(one => one.Item, one => Radius * new Vector2(
            MathF.Sin(MathF.Tau * one.Index / names.Length), -MathF.Cos(MathF.Tau * one.Index / names.Length)));
    }

    internal static string Draw(NetworkReport network)
    {
        PathPicture picture = new(network);
        return string.Join('\n', (string[])
        [
            "<svg xmlns='http://www.w3.org/2000/svg' class='paths' viewBox='-320 -210 640 470' role='img' "
                + $"aria-label='Paths: {network.Summary}' font-family='sans-serif' font-size='13' fill='currentColor'>",
            .. picture.DrawLines(), .. picture.DrawAgents(), .. picture.DrawLegend(), "</svg>",
        ]);
    }

    private static string[] StopsOf(NetworkReport.Path path) => [path.From, .. path.Via, path.To];

    // Both directions share a line if they pass the same forwarders.
    private static string KeyOf(NetworkReport.Path path) => string.Join(
        ' ', string.CompareOrdinal(path.From, path.To) < 0 ? StopsOf(path) : Enumerable.Reverse(StopsOf(path)));

    private static int RankOf(NetworkReport.Path path) =>
        Math.Max(0, Array.FindIndex(s_kinds, one => one.Kind == path.Kind));

    private static string Escape(string text) => WebUtility.HtmlEncode(Printable.Of(text, 400));

    private static string Text(Vector2 at, string anchor, string text) =>
        $"<text x='{at.X:0}' y='{at.Y + 4:0}' text-anchor='{anchor}'>{Escape(text)}</text>";

    private IEnumerable<string> DrawLines()
    {
        double most = _lines.Select(line => line.Bytes).Append(1).Max();
        bool isLabeled = _lines.Length <= MaxLabeledLines;
        List<(long Bytes, Vector2[] Places)> labels = [];
        int detours = 0;
        foreach ((NetworkReport.Path path, long bytes, _) in
            _lines.OrderBy(line => RankOf(line.Path)).ThenBy(line => KeyOf(line.Path), StringComparer.Ordinal))
        {
            // A relayed path arches beside the links that it uses, each one by another amount.
            float arch = path.Via.Count == 0 ? 0 : 0.3f + (0.22f * (detours++ % 4));
            Vector2[] stops = [.. KeyOf(path).Split(' ').Select(name => _places.GetValueOrDefault(name))];
            Vector2[] bends = [.. stops.Zip(stops.Skip(1), (from, to) => BendOf(from, to, arch))];
            string curve = string.Concat(bends.Zip(stops.Skip(1), (by, to) => $"Q{by.X:0} {by.Y:0} {to.X:0} {to.Y:0}"));
            string title = $"{path.From} to {path.To}: {path.Description}, {Quantities.Bytes(bytes)}";
            double width = (path.IsMissing ? 2 : 1) + ((isLabeled ? 5 : 2) * Math.Sqrt(bytes / most));
            yield return $"<path d='M{stops[0].X:0} {stops[0].Y:0}{curve}' fill='none' {s_kinds[RankOf(path)].Stroke} "
                + $"stroke-width='{width:0.0}' opacity='{(path.IsDirect && !isLabeled ? 0.35 : 0.9)}'>"
                + $"<title>{Escape(title)}</title></path>";
            labels.Add((bytes, [.. bends.SelectMany((bend, hop) => PlacesOn(stops[hop], bend, stops[hop + 1]))]));
        }

        yield return "<g class='traffic' font-size='11' stroke='white' stroke-width='4' stroke-linejoin='round' "
            + $"paint-order='stroke'>{string.Concat(DrawTraffic(isLabeled ? labels : []))}</g>";
    }

    // The busiest lines choose first, and one without a free place gets no label.
    private static IEnumerable<string> DrawTraffic(List<(long Bytes, Vector2[] Places)> labels)
    {
        List<Vector2> taken = [];
        foreach ((long bytes, Vector2[] places) in labels.OrderByDescending(label => label.Bytes))
        {
            int free = Array.FindIndex(
                places, at => !taken.Any(other => Vector2.Abs(other - at) is { X: < LabelWidth, Y: < LabelHeight }));
            if (free >= 0 && bytes > 0)
            {
                taken.Add(places[free]);
                yield return Text(places[free], "middle", Quantities.Bytes(bytes));
            }
        }
    }

    private static IEnumerable<Vector2> PlacesOn(Vector2 from, Vector2 bend, Vector2 to) =>
        s_labelPlaces.Select(part => Vector2.Lerp(Vector2.Lerp(from, bend, part), Vector2.Lerp(bend, to, part), part));

    private static Vector2 BendOf(Vector2 from, Vector2 to, float arch)
    {
        Vector2 middle = (from + to) / 2;
        Vector2 across = new Vector2(to.Y - from.Y, from.X - to.X) / 2;
        return middle + ((Vector2.Dot(across, middle) > 1 ? -arch : arch) * across);
    }

    // Where names would overlap, those on the first lines win.
    private IEnumerable<string> DrawAgents()
    {
        bool isCrowded = _places.Count > MaxNames;
        List<Vector2> named = [];
        foreach (string name in _lines.SelectMany(line => StopsOf(line.Path)).Union(_places.Keys))
        {
            Vector2 at = _places[name];
            yield return $"<circle cx='{at.X:0.#}' cy='{at.Y:0.#}' r='{(isCrowded ? 1.5 : 6)}'>"
                + $"<title>{Escape(name)}</title></circle>";
            if (!isCrowded || !named.Any(other => other.X * at.X >= -Radius && Math.Abs(other.Y - at.Y) < LabelHeight))
            {
                named.Add(at);
                string anchor = at.X > 1 ? "start" : at.X < -1 ? "end" : "middle";
                yield return Text((anchor == "middle" ? 1.13f : 1.07f) * at, anchor, Printable.Of(name, 18));
            }
        }
    }

    private IEnumerable<string> DrawLegend()
    {
        foreach ((int index, (string kind, string stroke)) in s_kinds.Index())
        {
            int left = -210 + (115 * index);
            yield return $"<path d='M{left} 225h28' {stroke} stroke-width='3'/>";
            yield return Text(new(left + 34, 225), "start", kind);
        }

        int drawn = _lines.Sum(line => line.Paths);
        string part = drawn < _network.Count ? $"{drawn} of {_network.Count} paths are drawn. " : "";
        yield return Text(new(0, 248), "middle", $"{part}Widths show a pair's bytes on any path.");
    }

    private sealed record Line(NetworkReport.Path Path, long Bytes, int Paths);
}
