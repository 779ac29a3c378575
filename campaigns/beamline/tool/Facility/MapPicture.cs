using System.Text;

namespace Beamline.Facility;

/// <summary>Draws the reconstructed map, the true boundary and the measured positions as SVG.</summary>
internal static class MapPicture
{
    private const int Side = 400;

    public static void Write(string path, Measurement[] measurements)
    {
        PhaseMap map = new(measurements);
        IEnumerable<string> dots = measurements.Select(one =>
            $"""<circle cx="{one.At.X * Side:F0}" cy="{one.At.Y * Side:F0}" r="4" stroke="#222" """
            + $"""fill="{(one.Inclusion > 0.5 ? "#222" : "#fff")}"/>""");
        File.WriteAllText(path, $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="620" height="{Side}" font-family="sans-serif" font-size="14">
            <rect width="620" height="{Side}" fill="#fff"/><rect width="{Side}" height="{Side}" fill="#eee"/>
            <path d="{Rows(map.IsInclusion)}" stroke="#8ec6ea" stroke-width="2"/>
            <path d="{Rows(IsOnBoundary)}" stroke="#d55e00" stroke-width="2"/>
            {string.Join('\n', dots)}
            <path d="M416 25h16" stroke="#8ec6ea" stroke-width="14"/><text x="440" y="30">reconstructed inclusion</text>
            <path d="M416 50h16" stroke="#d55e00" stroke-width="2"/><text x="440" y="55">true boundary</text>
            <circle cx="424" cy="75" r="4" fill="#222"/><text x="440" y="80">classified as inclusion</text>
            <circle cx="424" cy="100" r="4" fill="#fff" stroke="#222"/><text x="440" y="105">classified as matrix</text>
            </svg>

            """);
    }

    private static bool IsOnBoundary(Position at) =>
        Sample.IsInclusion(at) != Sample.IsInclusion(at with { X = at.X + (2.0 / Side) })
        || Sample.IsInclusion(at) != Sample.IsInclusion(at with { Y = at.Y + (2.0 / Side) });

    // A region as horizontal strokes, two pixels apart.
    private static string Rows(Func<Position, bool> contains)
    {
        StringBuilder strokes = new();
        for (int y = 1; y < Side; y += 2)
        {
            bool wasInside = false;
            for (int x = 0; x <= Side; x += 2)
            {
                bool isInside = x < Side && contains(new Position((double)x / Side, (double)y / Side));
                strokes.Append(isInside == wasInside ? "" : isInside ? $"M{x} {y}" : $"H{x}");
                wasInside = isInside;
            }
        }

        return strokes.ToString();
    }
}
