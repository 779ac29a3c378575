using Swarm.Formats.Yaml;
using Swarm.Sdk.Authoring;

namespace Swarm.Lab.Files;

/// <summary>Reads an experiment file, and expands its cases and its sweep.</summary>
internal static class ExperimentReader
{
    /// <summary>The backends' names. It is a constant so that the command's help does not load the lab.</summary>
    internal const string BackendNames = "sim,local,netns,ssh";

    private const int MaxCases = 200;
    private const int MaxSeeds = 1000;

    private static readonly string[] s_keys =
        ["name", "description", "backend", "seeds", "sweep", "cases", "published", "differences"];

    /// <param name="overrides">Changes to the file, as <c>PATH=VALUE</c>.</param>
    /// <param name="variable">Reads the variables that <c>${NAME}</c> refers to.</param>
    /// <param name="import">Turns a workload file into a campaign.</param>
    /// <exception cref="FormatException">
    /// The file is invalid; the message lists the problems with their lines.
    /// </exception>
    internal static async Task<Experiment> ReadAsync(
        string path,
        IReadOnlyList<string> overrides,
        Func<string, string?> variable,
        Func<WorkloadFile, CancellationToken, Task<FrozenCampaign>> import,
        CancellationToken cancellationToken)
    {
        (YamlSection root, string text) = Fields.Open(path, "an experiment", variable, cancellationToken);
        root = overrides.Aggregate(root, Override);
        root.Allow([.. s_keys, .. SetupReader.Keys]);
        (Parameter[] Parameters, Setup Setup, WorkloadFile? File, YamlSection Section)[] cases =
        [
            .. from one in Expand(root)
               let section = one.Changes.Aggregate(root, (document, change) => document.With(change))
               let read = SetupReader.Read(section)
               select (one.Parameters, read.Setup, read.File, section),
        ];
        Experiment experiment = new(
            root.Text("name") ?? Path.GetFileNameWithoutExtension(path),
            root.Choice("backend", BackendNames.Split(',')) ?? "sim", [], SeedsOf(root))
        {
            Description = root.Text("description")?.Trim() ?? "",
            Differences = root.Texts("differences"),
            Published = [.. root.Sections("published")
                .Select(one => PublishedOf(one, [.. cases.SelectMany(c => c.Parameters)]))],
            Source = text + string.Concat(overrides.Select(change => $"\n# --set {change}")),
        };
        Fields.ThrowIfInvalid(root.File);

        List<ExperimentCase> imported = [];
        foreach ((Parameter[] parameters, Setup setup, WorkloadFile? file, YamlSection section) in cases)
        {
            Setup whole = file is null ? setup : setup with
            {
                Workload = setup.Workload with { Campaign = await import(file, cancellationToken) },
            };
            imported.Add(new ExperimentCase(parameters, whole)
            {
                Keys = section.All.SelectMany(entry => PathsOf(entry.Key, entry.Value)).ToHashSet(),
                WorkloadFile = file?.Path,
            });
        }

        return experiment with { Cases = imported };
    }

    private static IEnumerable<string> PathsOf(string path, YamlValue value) =>
    [
        path, .. value.Items?.SelectMany(item => PathsOf(path, item)) ?? [],
        .. value.Entries?.SelectMany(entry => PathsOf($"{path}.{entry.Key}", entry.Value)) ?? [],
    ];

    // For a swept key, the values replace those of the sweep.
    private static YamlSection Override(YamlSection root, string change)
    {
        if (change.Split('=', 2) is not [{ Length: > 0 } key, string value])
        {
            throw new FormatException(
                $"--set {Printable.Of(change)} has no value. Write KEY=VALUE, such as agents.count=10.");
        }

        if (value is ['[' or '{', ..] && SetupReader.Keys.Contains(key))
        {
            throw new FormatException(
                $"--set cannot replace all of '{key}'. Set single values, as in faults.0.at=5s, or edit the file.");
        }

        if (value.Contains(',') && root.Section("sweep")?.Has(key) != true
            && (key is "policy" or "agents" || key.StartsWith("agents.", StringComparison.Ordinal)))
        {
            throw new FormatException(
                $"--set gives several values for '{key}', which the file does not sweep. Add "
                + $"'sweep: {{{key}: [{Printable.Of(value)}]}}' to the file.");
        }

        List<YamlValue> values = [.. value.Split(',').Select(one => new YamlValue(0, one.Trim()))];
        return root.Section("sweep")?.Has(key) == true
            ? root.With(["sweep", key], new YamlEntry(key, 0, new YamlValue(0, values)))
            : root.With(new YamlEntry(key, 0, new YamlValue(0, value)));
    }

    private static List<(Parameter[] Parameters, YamlEntry[] Changes)> Expand(YamlSection root)
    {
        List<(Parameter[] Parameters, YamlEntry[] Changes)> cases =
            [.. root.Sections("cases").Select(CaseOf).DefaultIfEmpty(([], []))];
        YamlSection? sweep = root.Section("sweep");
        foreach (YamlEntry swept in sweep?.All.TakeWhile(_ => cases.Count <= MaxCases) ?? [])
        {
            IReadOnlyList<YamlValue> values = sweep!.Items(swept.Key);
            cases =
            [
                .. (from one in cases
                    from value in values
                    select (
                        (Parameter[])[.. one.Parameters, new(swept.Key, sweep.TextOf(swept.Key, value) ?? "")],
                        (YamlEntry[])[.. one.Changes, swept with { Value = value }])).Take(MaxCases + 1),
            ];
        }

        if (cases.Count is 0 or > MaxCases)
        {
            root.Error(
                "sweep", cases.Count == 0 ? "the sweep has no values" : "there are too many cases",
                $"list 1 to {MaxCases} combinations");
            return [];
        }

        if (cases.DistinctBy(one => Parameter.Describe(one.Parameters)).Count() < cases.Count)
        {
            root.Error(root.Has("cases") ? "cases" : "sweep", "two cases have the same name or values", "remove one");
        }

        foreach (YamlEntry change in cases.SelectMany(one => one.Changes)
            .Where(one => s_keys.Contains(one.Key.Split('.')[0])))
        {
            root.File.Diagnostics.Error(
                root.File.At(change.Line), $"{Diagnostics.Quote(change.Key)} cannot differ between cases",
                "run the file once for each value, and use 'swarm lab compare'");
        }

        return cases;
    }

    // A case with a name may replace whole lists and mappings.
    private static (Parameter[] Parameters, YamlEntry[] Changes) CaseOf(YamlSection one) => (
        one.Text("name") is { } name
            ? [new Parameter("case", name)]
            : [.. one.All.Select(entry => new Parameter(entry.Key, one.TextOf(entry.Key, entry.Value) ?? ""))],
        [.. one.All.Where(entry => entry.Key != "name")]);

    private static int[] SeedsOf(YamlSection root)
    {
        if (root.Take("seeds")?.Items is not { } items)
        {
            return [.. Enumerable.Range(1, root.Whole("seeds", 1, MaxSeeds) ?? 3)];
        }

        int[] seeds = [.. items.Select(item => int.TryParse(item.Text, out int seed) ? seed : -1)];
        if (seeds.Length is 0 or > MaxSeeds || seeds.Any(seed => seed < 0) || seeds.Distinct().Count() < seeds.Length)
        {
            root.Error(
                "seeds", "'seeds' is not a list of different whole numbers",
                $"list 1 to {MaxSeeds}, or write their number");
        }

        return seeds;
    }

    private static PublishedFigure PublishedOf(YamlSection one, Parameter[] known)
    {
        one.Allow("metric", "value", "label", "source", "where", "against");
        one.Require("metric", Metric.Makespan.Key);
        one.Require("value", "1.5");
        return new PublishedFigure(
            FaultMetrics.Find(one.Text("metric") ?? "")?.Key
                ?? one.Choice("metric", [.. Metric.All.Select(metric => metric.Key)]) ?? "",
            one.Number("value", -1e9, 1e9) ?? 0,
            one.Text("label") ?? "", one.Text("source") ?? "", ParametersOf("where"), ParametersOf("against"));

        Parameter[] ParametersOf(string key)
        {
            YamlSection? section = one.Section(key);
            section?.Allow([.. known.Select(parameter => parameter.Key).Distinct()]);
            return [.. section?.All.Select(entry => new Parameter(entry.Key, section.Text(entry.Key) ?? "")) ?? []];
        }
    }
}
