using System.Globalization;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Formats.Pipelines;

/// <summary>Reads the file of <c>--profile</c>: the settings of each step on one site.</summary>
/// <remarks>
/// An entry names steps, or activities if it matches no step. A later profile overrides an earlier one. Within one, an
/// activity's entry overrides that of its step, and a full name overrides a pattern. Any of <c>conda</c>,
/// <c>modules</c> and <c>container</c> replaces the whole earlier environment.
/// </remarks>
internal static class ProfileFile
{
    private const int MaxPathLength = 300;

    private static readonly string[] s_keys =
    [
        "cores", "memory", "gpus", "time", "retries", "on", "by", "options", "env", "conda", "modules", "container",
        "lease", "wait", "autosize",
    ];

    /// <summary>Its entries: those with wildcards first, so that a step's own entry wins.</summary>
    /// <exception cref="CampaignInvalidException">The file is wrong; each problem names its line.</exception>
    internal static StepProfile[] Read(string path, Func<string, string?> environment) => PipelineFile.Read(
        path,
        "write each step's name, and its settings below it",
        environment,
        root => root.All.Where(entry => !entry.Value.IsNull)
            .Select(entry =>
                YamlSection.Of(entry.Value, entry.Key, root.File) is { } step ? Read(entry.Key, step) : null)
            .OfType<StepProfile>().Select(entry => entry with { File = path })
            .OrderBy(entry => !entry.Pattern.AsSpan().ContainsAny('*', '?')).ToArray());

    private static StepProfile Read(string pattern, YamlSection step)
    {
        Diagnostics diagnostics = step.File.Diagnostics;
        foreach (YamlEntry unknown in step.All.Where(entry => !s_keys.Contains(entry.Key)))
        {
            diagnostics.Error(
                step.File.At(unknown.Line),
                $"{Diagnostics.Quote(unknown.Key)} is not a setting of a step",
                $"{diagnostics.Suggest(unknown.Key, s_keys)}use {string.Join(", ", s_keys)}");
        }

        string[]? conda = Texts(step, "conda");
        return new StepProfile(pattern)
        {
            Cores = Value(step, "cores", "a number above 0", CoresOf),
            Memory = Memory(step),
            Gpus = Value(step, "gpus", "a whole number", CountOf),
            Time = Value(step, "time", $"a time such as {DurationParser.Forms}", DurationParser.Read),
            Automatic = Value(step, "autosize", "true, false, memory or time", AutomaticOf),
            Lease = Value(step, "lease", $"a time such as {DurationParser.Forms}", DurationParser.Read),
            Wait = Value(step, "wait", $"a time such as {DurationParser.Forms}", DurationParser.Read),
            Retries = Value(step, "retries", "a whole number", CountOf),
            On = step.Text("on"),
            By = step.Text("by"),
            Options = Pairs(step, "options"),
            Env = Pairs(step, "env"),
            Conda = conda is [{ } only] && EnvironmentOptions.IsCondaFile(only)
                ? [FileOf(step, "conda", only)] : conda,
            Modules = Texts(step, "modules"),
            Container = step.Text("container") is { } image ? FileOf(step, "container", image) : null,
        };
    }

    private static double? CoresOf(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double cores)
        && cores is > 0 and < int.MaxValue ? cores : null;

    private static AutomaticLimits? AutomaticOf(string text) => text.ToLowerInvariant() switch
    {
        "true" => AutomaticLimits.Both,
        "false" => AutomaticLimits.None,
        "memory" => AutomaticLimits.Memory,
        "time" => AutomaticLimits.Time,
        _ => null,
    };

    private static int? CountOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : null;

    private static string FileOf(YamlSection step, string key, string path)
    {
        if (path.Length == 0)
        {
            return "";
        }

        UserFile file = new(path, step.File.Folder);
        if (!file.Exists)
        {
            step.File.Diagnostics.Error(
                step.PositionOf(key),
                $"'{key}' is '{Printable.Of(file.Path, MaxPathLength)}', which does not exist",
                "a relative path starts at the profile's folder");
        }

        return file.ToInput().Reference;
    }

    private static string[]? Texts(YamlSection step, string key) =>
        step.Take(key) is { } value ? PipelineFile.TextsOf(step, key, value) : null;

    private static Dictionary<string, string> Pairs(YamlSection step, string key) => step.Section(key) is { } pairs
        ? pairs.All.ToDictionary(entry => entry.Key, entry => pairs.TextOf(entry.Key, entry.Value) ?? "") : [];

    private static string? Memory(YamlSection step)
    {
        string? text = step.Text("memory")?.Replace('\u00A0', ' ');
        try
        {
            _ = new NeedsDraft(1, text, 0).WithMemory(Resources.OneCore);
        }
        catch (FormatException)
        {
            Refuse(step, "memory", text!, "a size with its unit, such as 16 GiB");
        }

        return text;
    }

    private static T? Value<T>(YamlSection step, string key, string expected, Func<string, T?> read)
        where T : struct
    {
        string? text = step.Text(key);
        T? value = text is null ? null : read(text);
        if (text is not null && value is null)
        {
            Refuse(step, key, text, expected);
        }

        return value;
    }

    private static void Refuse(YamlSection step, string key, string text, string expected) =>
        step.File.Diagnostics.Error(step.PositionOf(key), $"'{key}' is {Diagnostics.Quote(text)}", $"write {expected}");
}
