using System.Text;
using Swarm.Model;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Swarm.Cli.Campaign;

/// <summary>Hides the secrets in a YAML file. Only values and comments change, so its structure stays.</summary>
internal static class YamlRedactor
{
    /// <summary>The text without its secrets.</summary>
    internal static string Redact(string text)
    {
        List<(Scalar Value, string Key)> scalars = [];
        HashSet<string> aliases = [];
        try
        {
            Read(new Parser(new StringReader(text)), scalars, aliases);
        }
        catch (Exception invalid) when (invalid is YamlException or InvalidOperationException)
        {
            return ExportRedactor.Text(text);
        }

        StringBuilder shown = new();
        int done = 0;
        foreach ((Scalar scalar, string key) in scalars.Where(one => one.Value.Value.Length > 0))
        {
            (int start, int end) = ((int)scalar.Start.Index, (int)scalar.End.Index);
            string written = text[start..end];
            bool isSecret = ExportRedactor.IsSecret(key, scalar.Value)
                || (!scalar.Anchor.IsEmpty && aliases.Contains(scalar.Anchor.Value));
            shown.Append(GapOf(text[done..start]))
                .Append(isSecret ? ExportRedactor.Hidden + written[written.TrimEnd().Length..] : Of(scalar, written));
            done = end;
        }

        return shown.Append(GapOf(text[done..])).ToString();
    }

    // Collects each scalar with the key that it is the value of, and the anchors that secret keys refer to.
    private static void Read(Parser parser, List<(Scalar, string)> scalars, HashSet<string> aliases)
    {
        Stack<(bool IsMapping, string? Key)> outer = [];
        (bool isMapping, string? key) = (false, null);
        while (parser.MoveNext())
        {
            switch (parser.Current)
            {
                case MappingStart or SequenceStart:
                    outer.Push((isMapping, isMapping ? null : key));
                    isMapping = parser.Current is MappingStart;
                    key = isMapping ? null : key;
                    break;
                case MappingEnd or SequenceEnd:
                    (isMapping, key) = outer.Pop();
                    break;
                case Scalar scalar:
                    scalars.Add((scalar, key ?? ""));
                    key = !isMapping ? key : key is null ? scalar.Value : null;
                    break;
                case AnchorAlias alias:
                    if (ExportRedactor.IsSecret(key ?? "", "?"))
                    {
                        aliases.Add(alias.Value.Value);
                    }

                    key = isMapping ? null : key;
                    break;
            }
        }
    }

    private static string Of(Scalar scalar, string written)
    {
        string value = ExportRedactor.Text(scalar.Value);
        return value == scalar.Value ? written : scalar.Style switch
        {
            ScalarStyle.SingleQuoted => $"'{value.Replace("'", "''", StringComparison.Ordinal)}'",
            ScalarStyle.DoubleQuoted => $"\"{value.Replace("\"", "\\\"", StringComparison.Ordinal)}\"",
            _ => ExportRedactor.Text(written),
        };
    }

    // Between two scalars there are only punctuation and comments.
    private static string GapOf(string gap) =>
        gap.IndexOf('#') is >= 0 and int at ? gap[..at] + ExportRedactor.Text(gap[at..]) : gap;
}
