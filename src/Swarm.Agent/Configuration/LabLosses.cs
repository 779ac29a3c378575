using System.Globalization;

namespace Swarm.Agent.Configuration;

/// <summary>Emulated packet loss between agents, as rules of which the last match applies.</summary>
internal sealed class LabLosses
{
    private const string Wildcard = "*";
    private const int MaxRules = 10_000;

    private readonly (string From, string To, double Share)[] _rules;

    private LabLosses((string From, string To, double Share)[] rules) => _rules = rules;

    /// <summary>No loss.</summary>
    internal static LabLosses None { get; } = new([]);

    /// <summary>Parses a rule file.</summary>
    /// <exception cref="FormatException">It is unreadable or malformed; the message names the line.</exception>
    internal static LabLosses Read(string file)
    {
        try
        {
            return new LabLosses([.. File.ReadLines(file)
                .Select((line, i) => (Text: line.Split('#')[0].Trim(), Number: i + 1))
                .Where(line => line.Text.Length > 0)
                .Take(MaxRules)
                .Select(line => RuleOf(line.Text)
                    ?? throw new FormatException(
                        $"line {line.Number} of '{file}' is '{Printable.Of(line.Text, 60)}'; write FROM TO PERCENT, "
                        + "such as 'tokyo-1 * 80'"))]);
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"'{file}' cannot be read: {unread.Message}", unread);
        }
    }

    /// <summary>The loss fraction from one agent to another.</summary>
    internal double Of((string Agent, string Site) from, (string Agent, string Site) to) => Array.FindLast(
        _rules, rule => Matches(rule.From, from) && Matches(rule.To, to)).Share;

    private static bool Matches(string rule, (string Agent, string Site) who) =>
        rule == Wildcard || rule == who.Agent || rule == who.Site;

    private static (string From, string To, double Share)? RuleOf(string line)
    {
        string[] fields = line.Split(' ', '\t', ',')[..].Where(field => field.Length > 0).ToArray();
        return fields.Length == 3 && double.TryParse(fields[2], CultureInfo.InvariantCulture, out double percent)
            && percent is >= 0 and <= 100
            ? (fields[0].ToLowerInvariant(), fields[1].ToLowerInvariant(), percent / 100)
            : null;
    }
}
