using System.Text;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>Hides the secrets in C# source. Only literals and comments change, so the code stays readable.</summary>
internal sealed partial class CSharpRedactor
{
    private const string Parameter = "Parameter";

    // A character of the private use area stands for an interpolated expression while its string is searched.
    private const char FirstHole = '\uE000';
    private const char LastHole = '\uF8FF';

    // Shorter numbers are counts and limits.
    private const int MinSecretDigits = 4;

    // The first argument of these is a name, and not the key of the second one. Finding those of Campaign by
    // reflection would compile the whole SDK into the native program.
    private static readonly HashSet<string> s_naming =
    [
        "Approval", "Bash", "DispatchAsync", "Equals", "Expand", "ForEachFile", "ForEachLine", "Noop", "OutputOf",
        "Parameter", "Plugin", "Python", "ReadSheet", "Run", "Step", "ToString", "ToSubCampaign", "Transfer", "Webhook",
        "Secret", "Out", "Result", "Log", "Reads", "Writes", "Saves", "GetEnvironmentVariable", "ReadAllText",
        "ReadAllTextAsync", "Combine", "HasChanged", "SetUpAsync", "HoldAsync", "Uses", "Service",
    ];

    // The end of a string that a value is appended to: "--password " or "TOKEN=". Only a secret's name matters.
    private static readonly ScreenedRegex s_openEnd = new(
        @"(?:(?<name>-[\w-]+) |(?<name>[\w.-]+)(?:=|: ?))\z",
        SecretPatterns.NameWord,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    private readonly List<CSharpToken> _tokens;

    // The variables that are used where a secret stands.
    private readonly HashSet<string> _secretVariables;

    private CSharpRedactor(string source, HashSet<string> secretVariables)
    {
        _tokens = CSharpToken.Split(source);
        _secretVariables = secretVariables;
    }

    /// <summary>The methods whose first argument is a name.</summary>
    internal static IReadOnlySet<string> NamingMethods => s_naming;

    /// <summary>The source without its secrets.</summary>
    internal static string Redact(string source)
    {
        CSharpRedactor redactor = new(ExportRedactor.WithoutTokens(source), []);
        string first = redactor.Write(isSecret: false);
        return redactor._secretVariables.Count == 0 ? first : redactor.Write(isSecret: false);
    }

    private static bool NamesSecret(string name) => ExportRedactor.IsSecret(name, "?");

    private string StringOf(CSharpToken token, bool isSecret)
    {
        string content = token.Content;
        if (token.Holes.Count > LastHole - FirstHole || content.AsSpan().ContainsAnyInRange(FirstHole, LastHole))
        {
            return token.Open + (isSecret ? ExportRedactor.Hidden : ExportRedactor.Text(content)) + token.Close;
        }

        StringBuilder marked = new(content);
        foreach ((int index, Range hole) in token.Holes.Index().Reverse())
        {
            (int start, int length) = hole.GetOffsetAndLength(content.Length);
            marked.Remove(start, length).Insert(start, (char)(FirstHole + index));
        }

        string quote = token.Close.Length > 1 ? "\"" : token.Open.Contains('@') ? "\"\"" : "\\\"";
        string text = marked.Replace(quote, "\"").ToString();
        HashSet<char> secretHoles = [];
        bool IsReference(string value)
        {
            bool isReference = Reference().IsMatch(value);
            secretHoles.UnionWith(isReference ? value : "");
            return isReference;
        }

        string shown = !isSecret ? ExportRedactor.Code(text, IsReference)
            : text.Length == 0 || IsReference(text) ? text : ExportRedactor.Hidden;
        string restored = Hole().Replace(
            shown.Replace("\"", quote, StringComparison.Ordinal),
            mark => new CSharpRedactor(content[token.Holes[mark.Value[0] - FirstHole]], _secretVariables)
                .Write(secretHoles.Contains(mark.Value[0])));
        return token.Open + restored + token.Close;
    }

    private string Write(bool isSecret)
    {
        StringBuilder shown = new();
        Stack<Scope> outer = [];
        Scope scope = new("", isSecret);
        CSharpToken[] code = [.. _tokens.Where(IsCode)];
        int at = -1;
        CSharpToken? closed = null;
        CSharpToken Near(int offset) => code.ElementAtOrDefault(at + offset) ?? new CSharpToken(";");
        foreach (CSharpToken token in _tokens)
        {
            at += IsCode(token) ? 1 : 0;
            bool isPassword = token.IsString && scope.AddWord(token.Content);
            shown.Append(Show(token, scope.IsSecret || isPassword, Near(-1).Text, Near(1).Text));
            switch (token.Text)
            {
                case "(" or "[" or "{":
                    scope.IsSecret |= token.Text == "{" && Near(1).Text == "get" && NamesSecret(Near(-1).Text);
                    string callee = token.Text == "(" ? CalleeBefore(code, at) : "";
                    outer.Push(scope);
                    scope = new Scope(callee, scope.IsSecret && !s_naming.Contains(callee)) { Owner = Near(-1) };
                    break;
                case ")" or "]" or "}":
                    closed = scope.Owner;
                    scope = outer.TryPop(out Scope? above) ? above : scope;
                    scope.IsSecret &= token.Text != "}" || scope.IsAllSecret;
                    break;
                case "=" or ":" when Near(1).Text != "=" || token.Text == ":":
                    // The target of an assignment or a comparison, the key of an indexer, or a named argument.
                    CSharpToken target = Near(-1).Text is "]" or "=" or "!" or "+" ? Near(-2) : Near(-1);

                    // A property's accessors stand between its name and its value.
                    target = target.Text == "}" ? closed ?? target : target;
                    scope.IsSecret |= target.IsString ? NamesSecret(target.Content)
                        : NamesSecret(target.Text) || _secretVariables.Contains(target.Text);
                    scope.IsSecret |= target.Text == "defaultValue" && scope.HasSecretName;
                    break;
                case "+" when Near(-1).IsString:
                    scope.IsSecret |= s_openEnd.Matches(Near(-1).Content)
                        .Any(end => NamesSecret(end.Groups["name"].Value));
                    break;
                case ",":
                    scope.NextArgument(Near(-1).IsString && (NamesSecret(Near(-1).Content)
                        || (Near(1).IsString && ExportRedactor.IsLogin(Near(-1).Content, Near(1).Content))));
                    break;
                case ";":
                    scope.IsSecret = scope.IsAllSecret;
                    break;
            }
        }

        return shown.ToString();
    }

    private string Show(CSharpToken token, bool isSecret, string previous, string next)
    {
        if (token.IsString)
        {
            return StringOf(token, isSecret);
        }

        if (token.IsComment)
        {
            return ExportRedactor.Text(token.Text);
        }

        if (!isSecret || !token.IsWord)
        {
            return token.Text;
        }

        if (previous != "." && next is "," or ")" or ";" or "}")
        {
            _secretVariables.Add(token.Text);
        }

        return char.IsAsciiDigit(token.Text[0]) && token.Text.Length >= MinSecretDigits
            ? ExportRedactor.Hidden : token.Text;
    }

    private static bool IsCode(CSharpToken token) => !token.IsComment && !char.IsWhiteSpace(token.Text[0]);

    // The name before a parenthesis, and before the type argument if there is one.
    private static string CalleeBefore(CSharpToken[] code, int parenthesis)
    {
        int at = parenthesis - 1;
        if (at >= 0 && code[at].Text == ">")
        {
            at = Array.FindLastIndex(code, at, token => token.Text is "<" or ";") - 1;
        }

        return at >= 0 ? code[at].Text : "";
    }

    // An interpolated expression or a shell's variable, which may be quoted or follow the scheme of a header.
    [GeneratedRegex(@"^(?i:bearer |basic )?[""']?(?:[\uE000-\uF8FF]|\$[A-Z_][A-Z0-9_]*|\$\{+\w+\}+)[""']?\z")]
    private static partial Regex Reference();

    [GeneratedRegex(@"[\uE000-\uF8FF]")]
    private static partial Regex Hole();

    /// <summary>What is between two brackets: the arguments of a call, a collection or a block.</summary>
    private sealed class Scope(string callee, bool isAllSecret)
    {
        // Longer lists are data, and searching each of their prefixes would take quadratic time.
        private const int MaxWords = 64;

        private readonly List<string> _words = [];
        private int _argument;

        /// <summary>The token before its opening bracket.</summary>
        internal CSharpToken? Owner { get; init; }

        internal bool IsAllSecret { get; } = isAllSecret;

        /// <summary>Whether the literals of the current expression are secrets.</summary>
        internal bool IsSecret { get; set; } = isAllSecret;

        /// <summary>Whether it declares a parameter whose default is a secret.</summary>
        internal bool HasSecretName { get; private set; }

        /// <summary>Adds a literal, and tells whether it is a password among the words of a command.</summary>
        internal bool AddWord(string word)
        {
            _words.Add(word);
            return _words.Count is > 1 and <= MaxWords && !word.Any(char.IsWhiteSpace)
                && PasswordArgumentPatterns.HideIn([.. _words])[^1] != word;
        }

        internal void NextArgument(bool isAfterSecretName)
        {
            _argument++;
            if (callee == Parameter)
            {
                HasSecretName |= _argument == 1 && isAfterSecretName;
                IsSecret = HasSecretName && _argument == 2;
            }
            else
            {
                IsSecret = IsAllSecret || (isAfterSecretName && (_argument > 1 || !s_naming.Contains(callee)));
            }
        }
    }
}
