using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk.Authoring;

namespace Swarm.Formats.Pipelines;

/// <summary>
/// Reads the file of <c>--params</c>. A key in a section gives the parameter <c>SECTION.KEY</c>. The file may also
/// configure other programs, so what is wrong with a key counts only if the campaign declares that parameter.
/// </summary>
internal sealed class ParameterFile(SourceFile file)
{
    private readonly Dictionary<string, Value> _values = new(StringComparer.Ordinal);

    // Aliases of sections multiply the names.
    private int _charactersLeft = PipelineFile.MaxBytes;

    /// <summary>Each key. The campaign's program checks their types.</summary>
    /// <exception cref="CampaignInvalidException">The whole file is wrong; each problem names its line.</exception>
    internal static IEnumerable<Value> Read(string path, Func<string, string?> environment) => PipelineFile.Read(
        path,
        "write one 'name: value' a line, or a JSON object",
        environment,
        top =>
        {
            ParameterFile parameters = new(top.File);
            parameters.Add("", top.Entries, null);
            return parameters._values.Values;
        },
        defersErrors: true);

    private void Add(string prefix, IReadOnlyList<YamlEntry> entries, CampaignProblem? ofSection)
    {
        ILookup<string, int> lines = entries.ToLookup(entry => entry.Key, entry => entry.Line);
        foreach ((string key, int line, YamlValue value) in entries.TakeWhile(_ => _charactersLeft >= 0))
        {
            string name = prefix + Variables.Unmask(key);
            CampaignProblem? repeated = lines[key].Count() > 1 ? Twice(name, lines[key].Last()) : ofSection;
            if ((_charactersLeft -= name.Length) < 0)
            {
                file.Diagnostics.Error(
                    file.At(line),
                    "the names of the parameters have more than 1 MiB",
                    "put tables into a sample sheet");
            }
            else if (key is ['/', '/', .., '"'])
            {
                // YAML joins such a comment with the next key, whose value would be ignored.
                file.Diagnostics.Error(file.At(line), "the line has a '//' comment", "remove it, or use '#'");
            }
            else if (value.IsNull)
            {
                CampaignProblem problem = At(
                    line,
                    $"{Diagnostics.Quote(name)} has no value, but its parameter has a default",
                    "give it a value, or remove the key to get the default");
                _values.TryAdd(ParameterDraft.KeyOf(name), new Value(name, [], problem) { IsNull = true });
            }
            else if (value.Entries is { } section)
            {
                Add($"{name}.", section, repeated);
            }
            else
            {
                Put(name, line, value, repeated);
            }
        }
    }

    private void Put(string name, int line, YamlValue value, CampaignProblem? repeated)
    {
        List<YamlValue> items = value.Items ?? [value];
        string[] texts = [.. items.Select(item => Variables.Unmask(item.Text ?? ""))];
        CampaignProblem? problem = repeated
            ?? items.Select(item => ProblemOf(name, item)).FirstOrDefault(one => one is not null);
        if (_values.TryGetValue(ParameterDraft.KeyOf(name), out Value? earlier) && !earlier.IsNull)
        {
            problem ??= earlier.Problem ?? (earlier.Texts.SequenceEqual(texts) ? null : Twice(name, line));
        }

        _values[ParameterDraft.KeyOf(name)] = new Value(name, problem is null ? texts : [], problem);
    }

    private CampaignProblem? ProblemOf(string name, YamlValue item)
    {
        if (item.Text is null)
        {
            return At(
                item.Line,
                $"{Diagnostics.Quote(name)} has a value that is {item.Describe()}",
                "write text or a number, in quotes if it contains ': ' or brackets");
        }

        return Variables.FirstUnsetIn(item.Text) is { } unset
            ? At(item.Line, $"the variable {unset} is not set", Variables.RemedyFor(unset)) : null;
    }

    private CampaignProblem Twice(string name, int line) =>
        At(line, $"{Diagnostics.Quote(name)} is given twice", "remove one of them");

    private CampaignProblem At(int line, string what, string remedy) => new(null, $"{file.At(line)}: {what}", remedy);

    /// <summary>A key with its texts, of which a list has several, or with the reason why it cannot be used.</summary>
    internal sealed record Value(string Name, string[] Texts, CampaignProblem? Problem)
    {
        /// <summary>Whether the key has no value, which suits only a parameter whose default is null.</summary>
        internal bool IsNull { get; init; }
    }
}
