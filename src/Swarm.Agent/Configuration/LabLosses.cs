using System.Globalization;

namespace Swarm.Agent.Configuration;

/// <summary>Emulated packet loss and delay between agents, as rules of which the last match applies.</summary>
internal sealed class LabLosses
{
    private const string Wildcard = "*";
    private const int MaxRules = 10_000;
    private const int MaxMillis = 60_000;

    private readonly (string From, string To, LabRule Rule)[] _rules;

    private LabLosses((string From, string To, LabRule Rule)[] rules) => _rules = rules;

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
                        + "such as 'tokyo-1 * 80', and optionally a delay and a jitter in ms"))]);
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"'{file}' cannot be read: {unread.Message}", unread);
        }
    }

    /// <summary>The loss fraction from one agent to another.</summary>
    internal double Of((string Agent, string Site) from, (string Agent, string Site) to) => RuleFor(from, to).Loss;

    /// <summary>The rule from one agent to another.</summary>
    internal LabRule RuleFor((string Agent, string Site) from, (string Agent, string Site) to) => Array.FindLast(
        _rules, rule => Matches(rule.From, from) && Matches(rule.To, to)).Rule;

    private static bool Matches(string rule, (string Agent, string Site) who) =>
        rule == Wildcard || rule == who.Agent || rule == who.Site;

    private static (string From, string To, LabRule Rule)? RuleOf(string line)
    {
        string[] fields = line.ToLowerInvariant().Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries);
        if (fields is [string from, string to, "cut"])
        {
            return (from, to, default(LabRule) with { IsCut = true });
        }

        // '0,5' is a decimal comma, not a loss and a delay.
        return fields.Length is >= 3 and <= 5 && (fields.Length == 3 || !line.Contains(','))
            && NumberAt(2, 100) is { } percent
            && NumberAt(3, MaxMillis) is { } delay && NumberAt(4, MaxMillis) is { } jitter
            ? (fields[0], fields[1], new LabRule(
                percent / 100, IsCut: false, TimeSpan.FromMilliseconds(delay), TimeSpan.FromMilliseconds(jitter)))
            : null;

        double? NumberAt(int index, int max) => index >= fields.Length ? 0
            : double.TryParse(fields[index], CultureInfo.InvariantCulture, out double value)
                && value >= 0 && value <= max ? value : null;
    }
}
