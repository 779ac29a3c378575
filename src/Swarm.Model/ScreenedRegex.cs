using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>A pattern that matches in linear time, and is built only once a text could match it.</summary>
/// <remarks>Building the first such patterns takes a new process a quarter of a second.</remarks>
/// <param name="pattern">The pattern.</param>
/// <param name="screen">What every match contains. It has no repetition, so that backtracking is linear too.</param>
/// <param name="options">The options of both.</param>
internal sealed class ScreenedRegex(string pattern, string screen, RegexOptions options)
{
    private Regex Screen => field ??= new(screen, options);

    private Regex Full => field ??= new(pattern, options | RegexOptions.NonBacktracking);

    internal bool IsMatch(string text) => Screen.IsMatch(text) && Full.IsMatch(text);

    internal IEnumerable<Match> Matches(string text) => Screen.IsMatch(text) ? Full.Matches(text) : [];

    internal string Replace(string text, string replacement) =>
        Screen.IsMatch(text) ? Full.Replace(text, replacement) : text;

    internal string Replace(string text, MatchEvaluator replace) =>
        Screen.IsMatch(text) ? Full.Replace(text, replace) : text;
}
