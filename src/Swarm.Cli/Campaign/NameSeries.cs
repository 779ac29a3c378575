using System.Text.RegularExpressions;

namespace Swarm.Cli.Campaign;

/// <summary>Groups activities by name: <c>align-s1</c> and <c>align-s2</c> are both <c>align-*</c>.</summary>
internal static partial class NameSeries
{
    /// <summary>The series of an activity's name.</summary>
    internal static string Of(string name) => Suffix().Replace(name, "*");

    [GeneratedRegex(@"(?<=.[-_. :]).+$|(?<=[^-_. :\d])\d.*$")]
    private static partial Regex Suffix();
}
