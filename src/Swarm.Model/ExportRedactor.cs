using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>Removes secrets from the commands and references of documents that are meant to be shared.</summary>
internal static class ExportRedactor
{
    /// <summary>What a secret is replaced by.</summary>
    internal const string Hidden = "***";

    internal const string Quoted = @"""(?:\\[\s\S]|[^""\\])*""|""[^""]*""|\$?'[^']*'";
    private const string Unquoted = @"(?:\\[^\r\n]|[^\s;&|""'])";
    internal const string Value = $"(?:{Quoted}|{Unquoted}+)";

    // In a shell, a backslash at the end of a line is part of the gap between two words.
    internal const string Gap = @"(?:\s|\\\r?\n)";

    // A flag that another one follows has no value, and the other one may have a secret.
    internal const string FlagValue = $@"(?:{Quoted}|-?(?:\\[^\r\n]|[^\s;&|""'\\-]){Unquoted}*)";

    // The rest of a shell's word, whose parts may be quoted.
    internal const string WordEnd = $"(?:{Quoted}|{Unquoted})*";

    // It may contain a semicolon, but one at its end is the shell's.
    internal const string LoginPassword = $@"(?:{Quoted}|[^\s""'])*(?:{Quoted}|[^\s""';])";

    // Shorter values, such as a thread count or a sample's name, occur in commands by chance.
    private const int MinVariableLength = 8;
    internal const int MinSecretLength = 4;
    private const int MaxSecrets = 256;

    // A flag may begin the value of another: --extra='--token X'.
    private const string FlagStart = @"(?:^|[\s=""'])";
    private const string LoginFlag = "-u|--user|--proxy-user";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    // Matching takes linear time, because the text is a user's.
    private static readonly ScreenedRegex s_userInfo = new(@"(://)[^\s/?]*@", "@", Options);
    private static readonly ScreenedRegex s_password = new(@"(://[^\s/?:@]*:)[^\s/?]+@", "://", Options);

    // A password with an unescaped '/'. Only digits before the slash would be a port.
    private static readonly ScreenedRegex s_slashedLogin =
        new(@"(://)[\w.-]+:[0-9]*[^\s@?/0-9][^\s@?]*@", "@", Options);
    private static readonly ScreenedRegex s_query =
        new(@"(://[^\s?""]*\?)[^\s'""]+(?:'+[^\s'"":;,.)][^\s'""]*)*", @"\?", Options);
    private static readonly ScreenedRegex s_assignment =
        new($@"({SecretPatterns.Name}[""']?\s*[=:]{Gap}*){Value}", SecretPatterns.NameWord, Options);
    private static readonly ScreenedRegex s_flag =
        new($@"({FlagStart}-{SecretPatterns.Name}{Gap}+){FlagValue}", SecretPatterns.NameWord, Options);
    private static readonly ScreenedRegex s_login =
        new($@"({FlagStart}(?:{LoginFlag})[\s=]*[a-z0-9_.@-]+:){LoginPassword}", LoginFlag, Options);
    private static readonly ScreenedRegex s_quotedLogin =
        new($@"({FlagStart}(?:{LoginFlag})[\s=]*[""'][a-z0-9_.@-]+:)[^""'\n]+", LoginFlag, Options);
    private static readonly ScreenedRegex s_header =
        new(@"((?:authorization|cookie):\s*|\bbearer\s+)[^""'\n]+", "authorization|cookie|bearer", Options);
    private static readonly ScreenedRegex s_name = new($"^{SecretPatterns.Name}$", SecretPatterns.NameWord, Options);
    private static readonly ScreenedRegex s_token =
        new(SecretPatterns.Token, SecretPatterns.TokenStart, RegexOptions.CultureInvariant);

    // The first group of each is the text before the secret.
    private static readonly ScreenedRegex[] s_values =
        [s_header, s_assignment, s_flag, s_login, s_quotedLogin, .. PasswordArgumentPatterns.Patterns];

    /// <summary>A reference without its user name, password, query and tokens.</summary>
    internal static string Reference(string text) =>
        IsRemote(text) ? s_token.Replace(WithoutLogin(text), Hidden) : text;

    /// <summary>A reference without its user name, password and query.</summary>
    /// <remarks>The log's messages have it, so a change to its results is a new replicated rule.</remarks>
    internal static string WithoutLogin(string text)
    {
        if (!IsRemote(text))
        {
            return text;
        }

        int query = text.IndexOf('?', StringComparison.Ordinal);
        return s_userInfo.Replace(query < 0 ? text : $"{text[..query]}?{Hidden}", "$1");
    }

    /// <summary>A value of metadata as <see cref="Text"/>; hidden if its key names a secret.</summary>
    /// <remarks>So are the values of a function, which have no names that would tell.</remarks>
    internal static string Metadata(string key, string value) =>
        key is FunctionCalls.CallVariable or FunctionCalls.ArgumentsVariable or CallKey.Variable
            || IsSecret(key, value) ? Hidden : Text(value);

    /// <summary>A value of metadata without tokens and the secrets of URLs, whatever its key.</summary>
    internal static string MetadataValue(string value) => s_token.Replace(Urls(value), Hidden);

    /// <summary>A text without tokens, the secrets of its URLs, and the values that are named as secret.</summary>
    internal static string Text(string text) => Code(text, _ => false);

    /// <summary>The same for source code, in which a value may only name the variable that holds the secret.</summary>
    internal static string Code(string text, Func<string, bool> isReference)
    {
        text = s_token.Replace(Urls(text), Hidden);
        foreach (ScreenedRegex secret in s_values)
        {
            text = secret.Replace(
                text,
                match => SecretPatterns.IsHarmless(match.ValueSpan)
                    || isReference(match.Value[match.Groups[1].Length..]) ? match.Value : match.Groups[1] + Hidden);
        }

        return text;
    }

    /// <summary>A text without tokens and private keys.</summary>
    internal static string WithoutTokens(string text) => s_token.Replace(text, Hidden);

    /// <summary>A command's arguments as <see cref="Text"/>, and without the values of its variables.</summary>
    internal static IEnumerable<string> Arguments(IEnumerable<string> arguments, IEnumerable<string> variableValues)
    {
        string[] values = LongestFirst(variableValues, MinVariableLength);
        string previous = "";
        foreach (string argument in PasswordArgumentPatterns.HideIn([.. arguments]))
        {
            bool isValue = previous.StartsWith('-') && !argument.StartsWith("--", StringComparison.Ordinal);
            bool isSecret = isValue && (IsSecret(previous, argument) || IsLogin(previous, argument));
            yield return isSecret ? Hidden : Text(Without(WithoutWholeValue(argument, previous), values));
            previous = argument;
        }
    }

    /// <summary>Whether the argument after a flag is a user's name with a password.</summary>
    internal static bool IsLogin(string flag, string argument) =>
        flag is "-u" or "--user" or "--proxy-user" && argument.Contains(':', StringComparison.Ordinal);

    /// <summary>An activity's options as sorted <c>KEY=VALUE</c>, without the secret parameters of a map.</summary>
    internal static IEnumerable<string> OptionsOf(ActivitySpec spec) => Arguments(
        spec.Options.Select(one => $"{one.Key}={(one.Key == "each" ? Table(one.Value, spec.Arguments) : one.Value)}")
            .Order(StringComparer.Ordinal),
        spec.Environment.Values);

    /// <summary>A program's output without tokens, keys, and the secrets of its variables and its command.</summary>
    internal static string Output(
        string text, IReadOnlyDictionary<string, string> variables, params IEnumerable<string> command)
    {
        string line = string.Join(' ', command);
        IEnumerable<string> written = s_assignment.Matches(line).Concat(s_flag.Matches(line))
            .Concat(PasswordArgumentPatterns.Patterns.SelectMany(pattern => pattern.Matches(line)))
            .Where(match => !SecretPatterns.IsHarmless(match.ValueSpan)).Take(MaxSecrets)
            .Select(match => match.Value[match.Groups[1].Length..].Trim('"', '\''))
            .Where(value => !value.StartsWith('$'));
        string[] secrets = LongestFirst(
            variables.Where(one => IsSecret(one.Key, one.Value)).Select(one => one.Value).Concat(written),
            MinSecretLength);
        text = s_password.Replace(Without(text, secrets), $"$1{Hidden}@");

        // A long output is cut at its start, which may be in the middle of a secret.
        foreach (string secret in secrets)
        {
            int at = text.IndexOf('…', StringComparison.Ordinal) + 1;
            int length = at == 0 ? 0 : Math.Min(secret.Length, text.Length - at);
            while (length >= MinSecretLength && !secret.AsSpan().EndsWith(text.AsSpan(at, length)))
            {
                length--;
            }

            text = length < MinSecretLength ? text : $"{text[..at]}{Hidden}{text[(at + length)..]}";
        }

        return s_token.Replace(text, Hidden);
    }

    /// <summary>Whether a name says that its value is a secret.</summary>
    internal static bool IsSecret(string name, string value) =>
        s_name.IsMatch(name) && !SecretPatterns.IsHarmless($"{name}={value}");

    // A column is secret by its name, or because the command uses it where a secret stands.
    private static string Table(string table, IReadOnlyList<string> command)
    {
        string[] rows = table.Split('\n');
        string[] columns = rows[0].Split('\t');
        (string whole, string shown) = (string.Join(' ', command), string.Join(' ', Arguments(command, [])));
        bool[] isHidden =
            [.. columns.Select(name => shown.AsSpan().Count($"{{{name}}}") < whole.AsSpan().Count($"{{{name}}}"))];
        string Cell(string value, int i) =>
            value.Length > 0 && i < columns.Length && (isHidden[i] || IsSecret(columns[i], value)) ? Hidden : value;
        return string.Join(
            '\n', rows.Skip(1).Select(row => string.Join('\t', row.Split('\t').Select(Cell))).Prepend(rows[0]));
    }

    private static string[] LongestFirst(IEnumerable<string> values, int minLength) =>
        [.. values.Where(value => value.Length >= minLength).OrderByDescending(value => value.Length)];

    private static string Without(string text, string[] values) =>
        values.Aggregate(text, (rest, value) => rest.Replace(value, Hidden, StringComparison.Ordinal));

    // The value in an argument NAME=VALUE goes to its end, unless the argument is a script: the first, or after -c.
    private static string WithoutWholeValue(string argument, string previous) =>
        previous is not ("" or ['-', .., 'c']) && argument.Split('=', 2) is [var name, [_, ..] value]
        && IsSecret(name, value) ? $"{name}={Hidden}" : argument;

    // In a path, '?' and '@' are ordinary characters.
    private static bool IsRemote(string text) => text.Split("://", 2) is [var scheme, _]
        && DataRef.IsReservedScheme(scheme) && scheme is not ("file" or "local" or DataRef.ActivityScheme);

    private static string Urls(string text) => text.Contains("://", StringComparison.Ordinal)
        ? s_query.Replace(s_slashedLogin.Replace(s_userInfo.Replace(text, "$1"), "$1"), "$1" + Hidden) : text;
}
