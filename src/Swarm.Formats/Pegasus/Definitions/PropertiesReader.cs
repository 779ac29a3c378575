using System.Text;
using System.Text.RegularExpressions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Parses Java properties, the format of <c>pegasus.properties</c>.</summary>
internal static partial class PropertiesReader
{
    /// <summary>The properties of a file, in order.</summary>
    internal static IEnumerable<Property> Read(SourceFile file, Variables variables)
    {
        // Java's own properties for these.
        string text = (file.ReadText() ?? "").Replace("${user.home}", "${HOME}", StringComparison.Ordinal)
            .Replace("${user.dir}", "${PWD}", StringComparison.Ordinal);
        string[] lines = Variables.Mask(text).Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            Position at = file.At(i + 1);
            if (lines[i].TrimStart() is "" or ['#' or '!', ..])
            {
                continue;
            }

            StringBuilder line = new(lines[i].Trim());
            while (line.Length > 0 && line[^1] == '\\' && i + 1 < lines.Length)
            {
                line.Remove(line.Length - 1, 1).Append(lines[++i].Trim());
            }

            Match pair = Pair().Match(line.ToString());
            string value = Escape().Replace(pair.Groups[2].Value, "$1");
            yield return new Property(pair.Groups[1].Value, variables.Expand(value, at), at, file.Folder);
        }
    }

    [GeneratedRegex(@"^([^\s=:]*)\s*[=:]?\s*(.*)$")]
    private static partial Regex Pair();

    [GeneratedRegex(@"\\([\\:= #!])")]
    private static partial Regex Escape();
}
