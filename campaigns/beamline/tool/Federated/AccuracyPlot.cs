using System.Globalization;
using System.Net;

namespace Beamline.Federated;

/// <summary>Plots the accuracy by round of several runs as SVG, with the local models of the first.</summary>
internal static class AccuracyPlot
{
    private const int Left = 60;
    private const int Right = 540;
    private const int Top = 20;
    private const int Bottom = 350;

    private static readonly string[] s_colours = ["#0072b2", "#d55e00", "#009e73", "#cc79a7"];
    private static readonly string[] s_dashes = ["8 4", "2 3", "8 3 2 3"];

    public static void Run(Arguments arguments)
    {
        IReadOnlyList<string> folders = arguments.All("--results");
        double[][] runs = [.. folders.Select(folder => Read(folder, "rounds.csv").Select(row => row.Value).ToArray())];
        int rounds = Math.Max(1, runs.Max(run => run.Length) - 1);
        List<string> marks = [];
        int legendY = Top;

        for (int percent = 0; percent <= 100; percent += 20)
        {
            double y = Y(percent / 100.0);
            marks.Add($"""<path d="M{Left} {y:F1}H{Right}" stroke="#ddd"/>""");
            marks.Add($"""<text x="{Left - 8}" y="{y + 5:F1}" text-anchor="end">{percent}</text>""");
        }

        for (int round = 0; round <= rounds; round += 1 + (rounds / 16))
        {
            marks.Add($"""<text x="{X(round):F1}" y="{Bottom + 20}" text-anchor="middle">{round}</text>""");
        }

        foreach ((int i, double[] run) in runs.Index())
        {
            string points = string.Join('L', run.Select((accuracy, round) => $"{X(round):F1} {Y(accuracy):F1}"));
            string stroke = $"stroke=\"{s_colours[i % s_colours.Length]}\" stroke-width=\"2\"";
            AddSeries($"shared, {Path.GetFileName(Path.TrimEndingDirectorySeparator(folders[i]))}", points, stroke);
        }

        foreach ((int i, (string name, double accuracy)) in Read(folders[0], "models.csv").Skip(1).Index())
        {
            string stroke = $"stroke=\"#444\" stroke-dasharray=\"{s_dashes[i % s_dashes.Length]}\"";
            AddSeries(name, $"{Left} {Y(accuracy):F1}H{Right}", stroke);
        }

        File.WriteAllText(arguments.Text("--out"), $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="780" height="400" font-family="sans-serif" font-size="14">
            <rect width="780" height="400" fill="#fff"/>
            <text x="{(Left + Right) / 2}" y="392" text-anchor="middle">Round</text>
            <text transform="translate(18 185) rotate(-90)" text-anchor="middle">Accuracy on held-out frames (%)</text>
            {string.Join('\n', marks)}
            </svg>

            """);

        double X(int round) => Left + ((double)(Right - Left) * round / rounds);

        void AddSeries(string name, string points, string stroke)
        {
            marks.Add($"""<path d="M{points}M{Right + 16} {legendY}h28" fill="none" {stroke}/>""");
            marks.Add($"""<text x="{Right + 52}" y="{legendY + 5}">{WebUtility.HtmlEncode(name)}</text>""");
            legendY += 24;
        }
    }

    private static double Y(double accuracy) => Bottom - ((Bottom - Top) * accuracy);

    // The first and last columns of a table that the evaluation wrote.
    private static IEnumerable<(string Name, double Value)> Read(string folder, string table) =>
        File.ReadLines(Path.Combine(folder, table)).Skip(1).Select(line => line.Split(','))
            .Select(cells => (cells[0], double.Parse(cells[^1], CultureInfo.InvariantCulture)));
}
