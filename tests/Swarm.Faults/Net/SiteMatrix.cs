using System.Globalization;

namespace Swarm.Faults.Net;

/// <summary>
/// One-way latencies between sites, in the file format of <c>swarm lab start</c>. The agents never see it, so their
/// measurements can be checked against it.
/// </summary>
internal sealed class SiteMatrix
{
    private readonly Dictionary<(string From, string To), TimeSpan> _latencies = [];

    /// <exception cref="FormatException">
    /// The file is not a square matrix of milliseconds with a header line.
    /// </exception>
    internal SiteMatrix(string file)
    {
        string[][] lines = [.. File.ReadLines(file).Where(line => line.Length > 0).Select(line => line.Split(','))];
        if (lines.Length < 2 || lines.Any(cells => cells.Length != lines.Length))
        {
            throw new FormatException($"'{file}' needs a line that names the sites, then a line for each of them");
        }

        Sites = [.. lines[0].Skip(1).Select(AsAgent)];
        foreach ((string from, string[] cells) in Sites.Zip(lines.Skip(1)))
        {
            foreach ((string to, string millis) in Sites.Zip(cells.Skip(1)))
            {
                _latencies[(from, to)] = TimeSpan.FromMilliseconds(double.Parse(millis, CultureInfo.InvariantCulture));
            }
        }
    }

    /// <summary>The sites, as valid agent names.</summary>
    internal IReadOnlyList<string> Sites { get; }

    /// <summary>The one-way latency between two sites.</summary>
    internal TimeSpan Between(string from, string to) => _latencies[(from, to)];

    private static string AsAgent(string site) =>
        new([.. site.Trim().Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : '-')]);
}
