using System.Reflection;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// The names that the compiler gives to lambdas, local functions and their types. Their numbers shift when unrelated
/// code is added.
/// </summary>
internal static partial class GeneratedNames
{
    /// <summary>Whether a type is the author's. The compiler names a file-local one like its own types.</summary>
    internal static bool IsWritten(Type type) =>
        type.Name is not ['<', ..] || type.Name.Contains(">F", StringComparison.Ordinal);

    /// <summary>Whether a type holds the captured variables, or the cached delegates, of several lambdas.</summary>
    internal static bool IsScope(Type type) => type.Name.StartsWith("<>c", StringComparison.Ordinal);

    internal static bool IsAnonymous(Type type) => type.Name.StartsWith("<>f__AnonymousType", StringComparison.Ordinal);

    /// <summary>The name of a member, or the full name of a type, without those numbers.</summary>
    internal static string StableNameOf(MemberInfo member) =>
        Numbered().Replace((member as Type)?.FullName ?? member.Name, "${stem}");

    /// <summary>The parts of a member's name that have such numbers.</summary>
    internal static IEnumerable<string> NumberedIn(MemberInfo member) =>
        Numbered().Matches((member as Type)?.FullName ?? member.Name).Select(match => match.Value);

    /// <summary>A text without the numbers of some results of <see cref="NumberedIn"/>.</summary>
    internal static string WithoutNumbers(string text, IReadOnlySet<string> numbered) => numbered.Count == 0 ? text
        : Numbered().Replace(text, match => numbered.Contains(match.Value) ? match.Groups["stem"].Value : match.Value);

    [GeneratedRegex(@"(?<stem><>(c__DisplayClass|f__Anonymous[A-Za-z]+|[c9opO]__|8__locals)|>[bd]__|>g__\w+\|)[0-9_]+"
        + "|(?<stem><)[0-9]+(?=>__)")]
    private static partial Regex Numbered();
}
