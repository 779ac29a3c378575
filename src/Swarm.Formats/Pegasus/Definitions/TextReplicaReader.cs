using System.Text.RegularExpressions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Reads a replica catalog with lines of the form <c>LFN PFN site="NAME" KEY="VALUE"</c>.</summary>
internal static partial class TextReplicaReader
{
    private const string Word = """(?>"(?:\\.|[^"\\])*"|(?!")(?:\\.|[^\s\\])+)""";

    /// <summary>Whether a text is empty, or begins neither like YAML nor like XML.</summary>
    internal static bool Recognizes(string text) => !Structured().IsMatch(text);

    /// <summary>Adds the entries of a file to a catalog.</summary>
    internal static void Read(SourceFile file, string text, Variables variables, Catalog catalog)
    {
        foreach ((int index, string line) in Variables.Mask(text).Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            Position at = file.At(index + 1);
            if (line is "" or ['#', ..])
            {
                continue;
            }

            if (Entry().Match(line) is not { Success: true, Groups: var parts } || line.EndsWith('{'))
            {
                file.Diagnostics.Error(
                    at,
                    "this is neither YAML nor an entry of a text replica catalog",
                    line.EndsWith('{')
                        ? "if it is a text transformation catalog, " + OlderCatalogs.ConvertTransformations
                        : "write LFN PFN site=\"NAME\", with quotes around names that contain blanks");
                return;
            }

            string TextOf(Capture word) => variables.Expand(
                Escape().Replace(word.Value[0] == '"' ? word.Value[1..^1] : word.Value, "$1"), at);
            Dictionary<string, string> keys = [];
            foreach ((Capture key, Capture value) in parts["key"].Captures.Zip(parts["value"].Captures))
            {
                keys[key.Value] = TextOf(value);
            }

            string site = keys.GetValueOrDefault("site") ?? keys.GetValueOrDefault("pool", PhysicalFile.LocalSite);
            string? checksum = keys.GetValueOrDefault("checksum.type", "sha256") == "sha256"
                ? keys.GetValueOrDefault("checksum.value") : null;
            Replica replica = new(
                [new(site, TextOf(parts["pfn"]), file.Folder)],
                CatalogReader.ChecksumOf(checksum, at, file.Diagnostics),
                at);
            bool isPattern = "true".Equals(keys.GetValueOrDefault("regex"), StringComparison.OrdinalIgnoreCase);
            new CatalogReader(catalog).Add(TextOf(parts["lfn"]), replica, isPattern, file.Diagnostics);
        }
    }

    [GeneratedRegex("""\A(?>\s+|#.*)*(?:---|[{<%]|["']?[\w.$-]+["']? *:(?:\s|\z))""")]
    private static partial Regex Structured();

    [GeneratedRegex($@"^(?<lfn>{Word})\s+(?<pfn>{Word})(?>\s+(?<key>[\w.-]+)\s*=\s*(?<value>{Word}))*(?:\s+#.*)?$")]
    private static partial Regex Entry();

    [GeneratedRegex("""\\([\\"= ])""")]
    private static partial Regex Escape();
}
