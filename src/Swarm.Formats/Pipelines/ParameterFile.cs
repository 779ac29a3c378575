using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk.Authoring;

namespace Swarm.Formats.Pipelines;

/// <summary>Reads the file of <c>--params</c>. A key in a section gives the parameter <c>SECTION.KEY</c>.</summary>
internal sealed class ParameterFile(YamlSection root)
{
    private readonly Dictionary<string, string[]> _values = new(StringComparer.Ordinal);

    // Aliases of sections multiply the names.
    private int _charactersLeft = PipelineFile.MaxBytes;

    /// <summary>The texts of each parameter that has a value. The campaign's program checks their types.</summary>
    /// <exception cref="CampaignInvalidException">The file is wrong; each problem names its line.</exception>
    internal static Dictionary<string, string[]> Read(string path, Func<string, string?> environment) =>
        PipelineFile.Read(path, "write one 'name: value' a line, or a JSON object", environment, top =>
        {
            ParameterFile file = new(top);
            file.Add("", top.Entries);
            return file._values;
        });

    private void Add(string prefix, IEnumerable<YamlEntry> entries)
    {
        foreach ((string key, int line, YamlValue value) in
            entries.Where(entry => !entry.Value.IsNull).TakeWhile(_ => _charactersLeft >= 0))
        {
            string name = prefix + key;
            bool isText = value.Items?.TrueForAll(item => item.Text is not null) ?? true;
            if ((_charactersLeft -= name.Length) < 0)
            {
                Refuse(line, "the names of the parameters have more than 1 MiB", "put tables into a sample sheet");
            }
            else if (value.Entries is { } section)
            {
                Add($"{name}.", section);
            }
            else if ((isText || !ParameterDraft.IsExtension(name))
                && !_values.TryAdd(name, PipelineFile.TextsOf(root, name, value)))
            {
                Refuse(line, $"{Diagnostics.Quote(name)} is given twice", "remove one of them");
            }
        }
    }

    private void Refuse(int line, string what, string remedy) =>
        root.File.Diagnostics.Error(root.File.At(line), what, remedy);
}
