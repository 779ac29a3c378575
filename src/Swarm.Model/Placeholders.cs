using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>The texts in a generator's body that stand for its item, such as <c>%%1.name%%</c>.</summary>
internal static partial class Placeholders
{
    internal const string Key = "key";
    internal const string Text = "text";
    internal const string Number = "number";
    internal const string Name = "name";
    internal const string Stem = "stem";

    /// <summary>
    /// The option of the shell plugin that makes its argument a script, where nothing is substituted.
    /// </summary>
    internal const string ShellOption = "shell";

    [GeneratedRegex(@"%%(?<level>[1-8])\.(?<field>key|text|number|name|stem|[0-9]{1,4})%%")]
    internal static partial Regex Any { get; }

    /// <summary>The placeholder of a field, or of a column by its number.</summary>
    internal static string Of(int level, string field) => $"%%{level}.{field}%%";

    /// <summary>The name by which a loop's body means the result of the previous round.</summary>
    internal static string PreviousOf(int level) => $"previous-round.{level}";
}
