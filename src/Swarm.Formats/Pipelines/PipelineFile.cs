using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pipelines;

/// <summary>Opens a small YAML or JSON file that configures a pipeline.</summary>
internal static class PipelineFile
{
    /// <summary>The maximum size of such a file.</summary>
    internal const int MaxBytes = 1 << 20;

    /// <summary>Reads a file.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="expected">What it should hold, as a remedy.</param>
    /// <param name="environment">The values of <c>${NAME}</c>.</param>
    /// <param name="read">Reads its mapping.</param>
    /// <param name="defersErrors">See <see cref="YamlReader.DefersErrors"/>.</param>
    /// <exception cref="CampaignInvalidException">It is wrong; each problem names its line.</exception>
    internal static T Read<T>(
        string path, string expected, Func<string, string?> environment, Func<YamlSection, T> read,
        bool defersErrors = false)
        where T : class
    {
        Diagnostics diagnostics = new();
        SourceFile file = new(Path.GetFullPath(path), "", diagnostics) { Limit = MaxBytes };
        YamlReader reader = new(file, new Variables(environment, diagnostics), default)
        {
            Expected = expected,
            DefersErrors = defersErrors,
        };
        T? value = reader.Read() is { } root ? read(root) : null;
        return value is null || diagnostics.HasErrors ? throw diagnostics.ToException() : value;
    }

    /// <summary>The texts of a scalar or of a list of scalars.</summary>
    internal static string[] TextsOf(YamlSection section, string key, YamlValue value) =>
        [.. (value.Items ?? [value]).Select(item => section.TextOf(key, item) ?? "")];
}
