using Swarm.Overlay.Matrices;

namespace Swarm.Agent.Configuration;

/// <summary>
/// The emulated sites and the latencies between them. An agent's name selects its site: <c>tokyo</c> and <c>tokyo-2</c>
/// are at <c>Tokyo</c>.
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

    /// <summary>The number of sites.</summary>
    public int Count => _names.Length;

    /// <summary>Reads a matrix of one-way latencies in milliseconds.</summary>
    /// <exception cref="FormatException">It is unreadable or malformed; the message lists all errors.</exception>
    public static LabSites Read(string file)
    {
        try
        {
            using TextReader text = LatencyFile.Open(file);
            LabSites sites =
                new(LatencyFile.Read(text, new LatencyFileFormat(IsRoundTrip: false, AllowsRepair: false)));
            return sites._names.Distinct().Count(name => AgentId.TryParse(name, out _)) == sites.Count
                ? sites
                : throw new FormatException(
                    $"the sites of '{file}' are not all usable as agent names: use a-z, 0-9, '-' and '_'.");
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"'{file}' cannot be read: {unread.Message}", unread);
        }
    }

    /// <summary>Agent names spread evenly over the sites.</summary>
    public IReadOnlyList<string> NamesFor(int agents) =>
        [.. Enumerable.Range(0, agents).Select(agent => $"{_names[agent % Count]}-{(agent / Count) + 1}")];

    /// <summary>The index of an agent's site; negative if it has none.</summary>
    internal int SiteOf(string agent)
    {
        int own = Array.IndexOf(_names, agent);
        int dash = agent.LastIndexOf('-');
        return own >= 0 ? own : dash > 0 && int.TryParse(agent.AsSpan(dash + 1), out _)
            ? Array.IndexOf(_names, agent[..dash]) : -1;
    }

    internal string NameOf(int site) => _names[site];

    /// <summary>The one-way latency between two sites.</summary>
    internal TimeSpan Between(int from, int to) => TimeSpan.FromMicroseconds(_table.Latencies[from, to]);

    private static string AsAgent(string site) =>
        new([.. site.Select(c => char.IsAsciiLetterOrDigit(c) || c == '_' ? char.ToLowerInvariant(c) : '-')]);
}
