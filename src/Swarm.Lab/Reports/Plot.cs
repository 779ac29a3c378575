using System.Net;
using System.Text;

namespace Swarm.Lab.Reports;

/// <summary>
/// Draws one self-contained SVG plot. Series differ in colour, dash and marker, so it prints in grey.
/// </summary>
internal sealed class Plot(Axis x, Axis y)
{
    /// <summary>The number of series that can be told apart.</summary>
    internal const int MaxSeries = 7;

    private const int Width = 560;
    private const int Left = 66;
    private const int Right = Width - 28;
    private const int Top = 0;
    private const int Bottom = 250;
    private const int Line = 19;
    private const int MaxLabel = 70;
    private const double CharWidth = 7;
    private const string Ink = "#222";

    // The palette of Okabe and Ito, which readers with colour blindness can tell apart.
    private static readonly string[] s_colours =
        ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#555555"];

    private static readonly string[] s_dashes = ["none", "7 3", "2 2", "9 3 2 3", "12 4", "4 4", "1 3"];

    private readonly StringBuilder _back = new();
    private readonly StringBuilder _front = new();
    private readonly List<(string Label, Func<double, double, string> Sample)> _legend = [];
    private readonly List<double> _markRows = [];

    internal Axis X => x;

    internal Axis Y => y;

    /// <summary>The lines of small text below the legend.</summary>
    internal List<string> Notes { get; } = [];

    /// <summary>Adds a legend entry that shows a series' line or marker.</summary>
    internal void AddLegend(string label, int series, bool isLine) => _legend.Add((label, (left, top) => isLine
        ? Xml($"<path d=\"M{left},{top}h24\" {Stroke(series)}/>") : Marker(left + 12, top, series)));

    /// <summary>Adds the legend entry of published figures.</summary>
    internal void AddPublishedLegend(string label) =>
        _legend.Add((label, (left, top) => Cross(left + 12, top, "#000")));

    internal void AddLine(IEnumerable<(double X, double Y)> points, int series) =>
        _front.Append($"<polyline points=\"{Points(points)}\" {Stroke(series)}/>");

    internal void AddBand(IReadOnlyList<(double X, double Low, double High)> points, int series) => _back.Append(
        $"<polygon points=\"{Points(points.Select(one => (one.X, one.High)))} "
        + $"{Points(points.Reverse().Select(one => (one.X, one.Low)))}\" {Fill(ColourOf(series), ".15")}/>");

    /// <summary>Draws a mean with its interval, and the single values beside it.</summary>
    /// <param name="at">Its position, as a share of the x axis.</param>
    internal void AddEstimate(double at, Estimate estimate, IEnumerable<double> values, int series)
    {
        double left = double.Lerp(Left, Right, at);
        foreach (double value in values)
        {
            _back.Append(Xml($"<circle cx=\"{left + 8:0.#}\" cy=\"{PixelY(value):0.#}\" r=\"1.8\" "))
                .Append(Fill(ColourOf(series), ".5")).Append("/>");
        }

        if (estimate is { Low: { } low, High: { } high, AtLeast: null } && low < high)
        {
            // An interval that leaves the axis has no cap there.
            string caps = string.Concat(((double[])[low, high]).Where(end => end >= y.Min && end <= y.Max)
                .Select(end => Xml($"M{left - 4:0.#},{PixelY(end):0.#}h8")));
            _front.Append(Xml(
                $"<path d=\"M{left:0.#},{PixelY(low):0.#}V{PixelY(high):0.#}{caps}\" {Outline(series)}/>"));
        }

        if (estimate.AtLeast is { } bound)
        {
            _front.Append(Xml($"<path d=\"M{left:0.#},{PixelY(bound):0.#}v-18m-4,5l4,-5l4,5\" "))
                .Append($"fill=\"none\" {Outline(series)}/>");
        }

        _front.Append(Marker(left, PixelY(estimate.AtLeast ?? estimate.Mean), series));
    }

    /// <summary>Draws a published figure beside an estimate, in its series' colour if there are several.</summary>
    internal void AddPublished(double at, double value, int? series) => _front.Append(
        Cross(double.Lerp(Left, Right, at) - 11, PixelY(value), series is { } own ? ColourOf(own) : "#000"));

    /// <summary>Marks a fault with a line at its beginning, shading until its end, and a label above.</summary>
    internal void AddFault(double begin, double? end, string label)
    {
        double left = PixelX(begin);
        double width = Math.Min(label.Length, MaxLabel) * CharWidth * 0.9;
        double start = Math.Max(4, Math.Min(left - 2, Width - width - 4));
        int row = _markRows.FindIndex(taken => taken < start);
        if (row < 0)
        {
            row = _markRows.Count;
            _markRows.Add(0);
        }

        _markRows[row] = start + width + 6;
        double top = Top - 6 - (row * 14);
        if (end is { } until)
        {
            _back.Append(Xml(
                $"<path d=\"M{left:0.#},{Top}H{PixelX(until):0.#}V{Bottom}H{left:0.#}z\" {Fill("#000", ".06")}/>"));
        }

        _back.Append(Xml($"<path d=\"M{left:0.#},{Bottom}V{top + 3}\" stroke=\"#777\" stroke-dasharray=\"3 3\"/>"));
        _front.Append(Text(
            start, top, label, "start", "font-size=\"12\" stroke=\"#fff\" stroke-width=\"3\" paint-order=\"stroke\""));
    }

    internal string ToSvg(string description)
    {
        // Labels that would overlap are slanted.
        double longest = x.Ticks.Max(tick => Math.Min(tick.Text.Length, MaxLabel)) * CharWidth;
        bool isSlanted = longest > (Right - Left) / (double)x.Ticks.Count;
        double titleAt = Bottom + (isSlanted ? 34 + (longest * 0.5) : 40);

        // Long labels of the y axis move its title, and the plot's edge, to the left.
        double edge = Math.Min(0, Left - 32 - (y.Ticks.Max(tick => tick.Text.Length) * CharWidth));
        StringBuilder frame = new();
        foreach ((double at, string text) in y.Ticks)
        {
            frame.Append(Xml($"<path d=\"M{Left},{PixelY(at):0.#}H{Right}\" stroke=\"#e6e6e6\"/>"))
                .Append(TickMark(Left, PixelY(at), "h-5")).Append(Text(Left - 8, PixelY(at) + 4.5, text, "end"));
        }

        foreach ((double at, string text) in x.Ticks)
        {
            string slant = Xml($"transform=\"rotate(-30 {PixelX(at):0.#} {Bottom + 17})\"");
            frame.Append(TickMark(PixelX(at), Bottom, "v5")).Append(isSlanted
                ? Text(PixelX(at), Bottom + 17, text, "end", slant)
                : Text(PixelX(at), Bottom + 20, text, "middle"));
        }

        frame.AppendJoin("", y.MinorTicks.Select(at => TickMark(Left, PixelY(at), "h-2.5")))
            .AppendJoin("", x.MinorTicks.Select(at => TickMark(PixelX(at), Bottom, "v2.5")))
            .Append($"<path d=\"M{Left},{Top}V{Bottom}H{Right}\" fill=\"none\" stroke=\"{Ink}\"/>")
            .Append(Text((Left + Right) / 2.0, titleAt, x.Title, "middle", "font-size=\"14\""))
            .Append(Text(
                -(Top + Bottom) / 2.0, edge + 16, y.Title, "middle", "font-size=\"14\" transform=\"rotate(-90)\""));
        double bottom = AppendLegend(frame, x.Title.Length > 0 ? titleAt : titleAt - Line) + 10;
        foreach (string note in Notes)
        {
            frame.Append(Text(Left, bottom + 10, note, "start", "font-size=\"11\" fill=\"#555\""));
            bottom += 15;
        }

        double top = Top - 12 - (_markRows.Count * 14);
        return Xml($"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="{edge} {top} {Width - edge} {bottom - top:0}"
              width="{Width - edge}" height="{bottom - top:0}" role="img" font-family="Helvetica, Arial, sans-serif"
              font-size="13" fill="{Ink}">
            <title>{WebUtility.HtmlEncode(description)}</title>
            <rect x="{edge}" y="{top}" width="{Width - edge}" height="{bottom - top:0}" fill="#fff"/>
            {frame}
            {_back}
            {_front}
            </svg>

            """);
    }

    private static string Xml(FormattableString text) => FormattableString.Invariant(text);

    private static string ColourOf(int series) => s_colours[series % MaxSeries];

    private static string Fill(string colour, string opacity) => $"fill=\"{colour}\" fill-opacity=\"{opacity}\"";

    private static string Outline(int series) => $"stroke=\"{ColourOf(series)}\" stroke-width=\"1.3\"";

    private static string Stroke(int series) =>
        $"fill=\"none\" stroke=\"{ColourOf(series)}\" stroke-width=\"1.8\" stroke-linejoin=\"round\" "
        + $"stroke-dasharray=\"{s_dashes[series % MaxSeries]}\"";

    private static string TickMark(double left, double top, string move) =>
        Xml($"<path d=\"M{left:0.#},{top:0.#}{move}\" stroke=\"{Ink}\"/>");

    private static string Text(double left, double top, string text, string anchor, string more = "") =>
        Xml($"<text x=\"{left:0.#}\" y=\"{top:0.#}\" text-anchor=\"{anchor}\" {more}>")
        + $"{WebUtility.HtmlEncode(Printable.Of(text, MaxLabel))}</text>";

    private static string Marker(double left, double top, int series)
    {
        string shape = (series % 4) switch
        {
            0 => "m-4.5,0a4.5,4.5 0 1 0 9,0a4.5,4.5 0 1 0 -9,0",
            1 => "m-4,-4h8v8h-8z",
            2 => "m0,-5.5l5,9h-10z",
            _ => "m0,-5.5l5.5,5.5l-5.5,5.5l-5.5,-5.5z",
        };
        string fill = series % MaxSeries < 4 ? ColourOf(series) : "#fff";
        return Xml($"<path d=\"M{left:0.#},{top:0.#}{shape}\" fill=\"{fill}\" {Outline(series)}/>");
    }

    private static string Cross(double left, double top, string colour) => Xml(
        $"<path d=\"M{left:0.#},{top:0.#}m-4,-4l8,8m0,-8l-8,8\" stroke=\"{colour}\" stroke-width=\"2\"/>");

    // Returns the position of its last line.
    private double AppendLegend(StringBuilder svg, double top)
    {
        double left = Width;
        top += _legend.Count > 0 ? 5 : 0;
        foreach ((string label, Func<double, double, string> sample) in _legend)
        {
            double width = 50 + (Math.Min(label.Length, MaxLabel) * CharWidth * 0.92);
            (left, top) = left + width > Width ? (Left, top + Line) : (left, top);
            svg.Append(sample(left, top - 4.5)).Append(Text(left + 29, top, label, "start"));
            left = Math.Round(left + width);
        }

        return top;
    }

    private double PixelX(double value) => double.Lerp(Left, Right, x.FractionOf(value));

    private double PixelY(double value) => double.Lerp(Bottom, Top, y.FractionOf(value));

    private string Points(IEnumerable<(double X, double Y)> points) =>
        string.Join(' ', points.Select(point => Xml($"{PixelX(point.X):0.#},{PixelY(point.Y):0.#}")));
}
