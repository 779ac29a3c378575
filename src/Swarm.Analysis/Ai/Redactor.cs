using System.Buffers;
using System.Text.RegularExpressions;

namespace Swarm.Analysis.Ai;

/// <summary>
/// Removes credentials and personal data from one line of text before it leaves the machine. It errs on the side of
/// removing too much, but cannot recognize a secret that looks like an ordinary word.
/// </summary>
/// <param name="users">User names, which are removed wherever they are a whole word.</param>
/// <param name="homes">Home folders that are not in a usual place.</param>
/// <param name="secrets">Exact values to remove.</param>
public sealed partial class Redactor(IEnumerable<string> users, IEnumerable<string> homes, IEnumerable<string> secrets)
{
    private const string Secret = "<secret>";
    private const string User = "<user>";
    private const int MinSecretLength = 4;
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const string SecretName = SecretPatterns.PossibleName;
    private const string PathPart = """[^\s/'":;,)]+""";
    private const string Value = """(?:"[^"]*"?|'[^']*'?|\S+)""";

    private static readonly SearchValues<char> s_hexadecimal = SearchValues.Create("0123456789abcdefABCDEF-");

    private readonly HashSet<string> _users = new(users.Where(user => user.Length > 0), StringComparer.Ordinal);
    private readonly string[] _homes = [.. homes.Select(home => home.TrimEnd('/')).Where(home => home.Length > 1)];
    private readonly string[] _secrets =
        [.. secrets.Where(secret => secret.Length >= MinSecretLength).OrderByDescending(secret => secret.Length)];

    /// <summary>Notes the user names that a text reveals, so that they are removed from other texts too.</summary>
    public void Learn(string text)
    {
        foreach (Match match
            in HomePath().Matches(text).Concat(NamedUser().Matches(text)).Concat(Login().Matches(text)))
        {
            if (match.Groups["user"].Success)
            {
                _users.Add(match.Groups["user"].Value);
            }
        }
    }

    public string Redact(string text)
    {
        Learn(text);
        text = _secrets.Aggregate(text, (rest, secret) => rest.Replace(secret, Secret, StringComparison.Ordinal));
        text = KnownToken().Replace(text, Secret);
        text = UrlUser().Replace(text, $"{User}@");
        text = UrlQuery().Replace(text, "?<query>");
        text = Header().Replace(text, $"$1$2{Secret}");
        text = Assignment().Replace(
            text, match => SecretPatterns.IsHarmless(match.ValueSpan) ? match.Value : match.Groups[1] + Secret);
        text = Login().Replace(text, $"{User}@<host>");
        text = _homes.Aggregate(text, (rest, home) => Regex.Replace(
            rest, $@"{Regex.Escape(home)}(?![\w-])", "/home/-", RegexOptions.CultureInvariant));
        text = HomePath().Replace(
            text, match => match.Groups["file"].Success ? $"<home>/{match.Groups["file"].Value}" : "<home>");
        text = RandomLooking().Replace(text, match => IsRandomLooking(match.ValueSpan) ? Secret : match.Value);
        text = IpAddress().Replace(text, "<address>");
        return _users.OrderByDescending(user => user.Length).ThenBy(user => user, StringComparer.Ordinal).Aggregate(
            text,
            (rest, user) =>
                Regex.Replace(rest, $@"(?<![\p{{L}}\d<]){Regex.Escape(user)}(?![\p{{L}}\d])", User, Options));
    }

    // Keys change between digits and letters of both cases far more often than names and paths do.
    private static bool IsRandomLooking(ReadOnlySpan<char> word)
    {
        static int ClassOf(char c) =>
            char.IsAsciiDigit(c) ? 1 : char.IsAsciiLetterUpper(c) ? 2 : char.IsAsciiLetter(c) ? 3 : 0;
        int changes = 0;
        for (int i = 1; i < word.Length; i++)
        {
            (int before, int after) = (ClassOf(word[i - 1]), ClassOf(word[i]));
            changes += before != after && before != 0 && after != 0 && (before, after) != (2, 3) ? 1 : 0;
        }

        return changes >= 6 || !word.ContainsAnyExcept(s_hexadecimal);
    }

    [GeneratedRegex(@"(?<=://)[^\s/]+@")]
    private static partial Regex UrlUser();

    [GeneratedRegex(@"(?<=://[^\s?#]*)[?#]\S*[^\s'"":;,.)]|\?(?=[\w.-]+=)\S+")]
    private static partial Regex UrlQuery();

    [GeneratedRegex(@"((?:authorization|cookie)[""']?\s*[:=]\s*).*|(\b(?:bearer|basic)\s+)\S{8,}", Options)]
    private static partial Regex Header();

    // NAME=VALUE, --name VALUE, a name followed by something that is not a word, and curl's -u USER:PASSWORD.
    [GeneratedRegex(
        $@"((?<![\w.-])(?:{SecretName}[""']?\s*[:=]\s*|--?{SecretName}\s+(?!--|\s)"
        + $@"|{SecretName}\s+(?:is\s+)?(?=[""']|\S*\d)|(?:-u|--user)\s+(?=\S+:))){Value}",
        Options)]
    private static partial Regex Assignment();

    [GeneratedRegex(SecretPatterns.Token)]
    private static partial Regex KnownToken();

    [GeneratedRegex(@"(?<![\w.+-])(?<user>[\w.+-]+)@[\w-]+(?:\.[\w-]+)*")]
    private static partial Regex Login();

    [GeneratedRegex(
        $@"(?:(?:/[\w.-]+)*?/(?:home\d*|homes|Users)/(?:-|(?<user>{PathPart}))|(?<![\w.])/root\b"
        + $@"|(?<![^\s'""=:(])~(?<user>[a-z][\w.-]*)?(?=/))(?:/(?<file>{PathPart}))*")]
    private static partial Regex HomePath();

    [GeneratedRegex(
        @"(?:\b(?:user(?:name)?|login)(?:\s*[=:]\s*[""']?|\s+[""'])|for user |fair share of |'allow' gives )"
        + @"(?<user>[\w.-]*\w)",
        Options)]
    private static partial Regex NamedUser();

    [GeneratedRegex(@"[A-Za-z0-9+/_-]{20,}={0,2}")]
    private static partial Regex RandomLooking();

    [GeneratedRegex(@"\b(?:\d{1,3}\.){3}\d{1,3}\b")]
    private static partial Regex IpAddress();
}
