using System.Text;

/// <summary>Draws what two models make of the sample, beside the truth.</summary>
internal static class Plot
{
    private const int Size = 256;
    private const int Gap = 20;
    private const int Top = 48;

    /// <summary>Writes an SVG file, and returns the errors as text.</summary>
    internal static string Compare(Model truth, Model steered, Model raster, string file)
    {
        string Error(Model model) =>
            $"mean error {truth.Spots.Average(spot => Math.Abs(model.Predict(spot) - spot.Signal)):0.000}";
        (string Title, string Note, Model Model)[] panels =
        [
            ("The sample", "", truth),
            ($"Steered: {steered.Spots.Length} measurements", Error(steered), steered),
            ($"Raster: {raster.Spots.Length} measurements", Error(raster), raster),
        ];
        StringBuilder svg = new(
            $"<svg xmlns='http://www.w3.org/2000/svg' width='{(3 * Size) + (4 * Gap)}' height='{Top + Size + Gap}' "
            + "font-family='sans-serif' font-size='14'>\n<rect width='100%' height='100%' fill='white'/>\n");
        foreach ((int index, (string title, string note, Model model)) in panels.Index())
        {
            svg.Append($"<g transform='translate({Gap + (index * (Size + Gap))} {Top})'>\n")
                .Append($"<text y='-26' font-weight='bold'>{title}</text><text y='-8'>{note}</text>\n")
                .AppendJoin('\n', [.. Cells(truth, model), .. model == truth ? [] : model.Spots.Select(Dot), "</g>\n"]);
        }

        File.WriteAllText(file, $"{svg}</svg>\n");
        return string.Join('\n', panels.Skip(1).Select(panel => $"{panel.Title}, {panel.Note}"));
    }

    private static string Dot(Spot spot) => $"<circle cx='{spot.X * Size:0}' cy='{spot.Y * Size:0}' r='2.5'/>";

    // Equal neighbours in a row share a rectangle, which keeps the file small.
    private static IEnumerable<string> Cells(Model truth, Model model)
    {
        int side = (int)Math.Sqrt(truth.Spots.Length), cell = Size / side;
        foreach ((int row, Spot[] spots) in truth.Spots.Chunk(side).Index())
        {
            double[] levels =
                [.. spots.Select(spot => Math.Round(model == truth ? spot.Signal : model.Predict(spot), 1))];
            foreach (int column in Enumerable.Range(0, side).Where(at => at == 0 || levels[at] != levels[at - 1]))
            {
                yield return $"<path d='M{column * cell} {row * cell}H{Size}v{cell}H{column * cell}' "
                    + $"fill='rgb({130 + (120 * levels[column]):0} 190 {235 - (135 * levels[column]):0})'/>";
            }
        }
    }
}
