using Swarm.Agent.Overlay;

namespace Swarm.Agent.Lab;

/// <summary>
/// The sites of a lab and how far they are apart. An agent is at the site that it is called after: <c>tokyo</c> and
/// <c>tokyo-2</c> are at <c>Tokyo</c>.
/// </summary>
public sealed class LabSites
{
    private readonly LatencyTable _table;
    private readonly string[] _names;

    private LabSites(LatencyTable table)
    {
        _table = table;
        _names = [.. table.Names.Select(AsAgent)];
    }

    /// <summary>How many there are.</summary>
    public int Count => _names.Length;

    /// <summary>Reads a matrix of one-way latencies in milliseconds.</summary>
    /// <exception cref="FormatException">It cannot be used; the message says all that is wrong.</exception>
    public static LabSites Read(string file)
    {
        try
        {
            using TextReader text = LatencyFile.Open(file);
            LabSites sites = new(LatencyFile.Read(text, new LatencyReading(IsRoundTrip: false, IsMended: false)));
            return sites._names.Distinct().Count(name => AgentId.TryParse(name, out _)) == sites.Count
                ? sites
                : throw new FormatException(
                    $"agents cannot be called after all sites of '{file}': name them with a-z, 0-9, '-' and '_'.");
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"'{file}' cannot be read: {unread.Message}", unread);
        }
    }

    /// <summary>Names for so many agents, as evenly spread over the sites as can be.</summary>
    public IReadOnlyList<string> NamesFor(int agents) =>
        [.. Enumerable.Range(0, agents).Select(agent => $"{_names[agent % Count]}-{(agent / Count) + 1}")];

    /// <summary>The site that an agent is at; below 0 when there is none of its name.</summary>
    internal int SiteOf(string agent)
    {
        int own = Array.IndexOf(_names, agent);
        int dash = agent.LastIndexOf('-');
        return own >= 0 ? own : dash > 0 && int.TryParse(agent.AsSpan(dash + 1), out _)
            ? Array.IndexOf(_names, agent[..dash]) : -1;
    }

    /// <summary>How a site is called.</summary>
    internal string NameOf(int site) => _names[site];

    /// <summary>How long the way from one site to another takes.</summary>
    internal TimeSpan Between(int from, int to) => TimeSpan.FromMicroseconds(_table.Latencies[from, to]);

    private static string AsAgent(string site) =>
        new([.. site.Select(c => char.IsAsciiLetterOrDigit(c) || c == '_' ? char.ToLowerInvariant(c) : '-')]);
}
