using System.Runtime.InteropServices;
using System.Text.Json;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Environments;

/// <summary>A conda environment that has been built.</summary>
/// <param name="Folder">Its folder.</param>
/// <param name="Packages">Its packages as <c>name=version=build</c>, and those of pip as <c>name==version</c>.</param>
/// <param name="Checksums">The checksums of the conda packages, which tell rebuilds of one version apart.</param>
/// <param name="Variables">The variables that its file and its packages set.</param>
internal sealed record CondaPrefix(
    string Folder,
    IReadOnlyList<string> Packages,
    IReadOnlyList<string> Checksums,
    IReadOnlyDictionary<string, string> Variables)
{
    private static readonly string s_ownPlatform = RuntimeInformation.OSArchitecture switch
    {
        Architecture.X64 => "linux-64",
        Architecture.Arm64 => "linux-aarch64",
        Architecture other => $"linux-{other.ToString().ToLowerInvariant()}",
    };

    private IReadOnlyList<string> Platforms { get; init; } = [];

    /// <summary>
    /// Checks that it has packages, and none for another platform. The tools accept a lock file from any platform, and
    /// a command would then find the host's programs instead.
    /// </summary>
    /// <exception cref="SwarmException">It cannot be used here.</exception>
    internal void RequireUsable()
    {
        string? foreign = Platforms.FirstOrDefault(one => one is not ("" or "noarch") && one != s_ownPlatform);
        if (Platforms.Count == 0 || foreign is not null)
        {
            throw new SwarmException(
                ErrorCode.PluginRefused,
                (foreign is null ? $"its conda file has no packages for {s_ownPlatform}"
                    : $"its conda file has packages for {Printable.Of(foreign, 40)}, and this is {s_ownPlatform}")
                + $"; list the packages, or make the lock file for {s_ownPlatform}");
        }
    }

    /// <summary>Whether it has records of conda, and all files that they list.</summary>
    internal bool HasRecordedFiles() => Checksums.Count > 0
        && Directory.GetFiles(Path.Combine(Folder, "conda-meta"), "*.json").All(record =>
        {
            using JsonDocument document = JsonDocument.Parse(File.ReadAllBytes(record));
            return !document.RootElement.TryGetProperty("files", out JsonElement files)
                || files.ValueKind != JsonValueKind.Array
                || files.EnumerateArray().Select(file => Path.Combine(Folder, file.ToString()))
                    .All(path => !FileInventory.IsNeeded(path) || FileCalls.Stat(path, follow: false) is not null);
        });

    /// <summary>Reads the records that conda and pip have left in a folder.</summary>
    /// <exception cref="SwarmException">One is malformed.</exception>
    internal static CondaPrefix Read(string folder)
    {
        try
        {
            Dictionary<string, string>[] records = [.. Files("conda-meta", "*.json").Select(file => TextsOf(file))];
            Dictionary<string, string> variables = [];
            foreach ((string name, string value) in Files("etc/conda/env_vars.d", "*.json")
                .SelectMany(file => TextsOf(file))
                .Concat(Files("conda-meta", "state").SelectMany(file => TextsOf(file, "env_vars"))))
            {
                variables[name] = value;
            }

            return new CondaPrefix(
                folder,
                [.. records.Select(one => $"{one["name"]}={one["version"]}={one["build"]}"), .. PipPackagesOf(folder)],
                [.. records.Select(one => one.GetValueOrDefault("md5") ?? one.GetValueOrDefault("sha256", ""))],
                variables)
            {
                Platforms = [.. records.Select(one => one.GetValueOrDefault("subdir", "")).Distinct()],
            };
        }
        catch (Exception bad) when (bad is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new SwarmException(
                ErrorCode.CannotStart, $"the conda environment '{folder}' is damaged; delete that folder", bad);
        }

        IEnumerable<string> Files(string below, string pattern) => Directory.Exists(Path.Combine(folder, below))
            ? Directory.GetFiles(Path.Combine(folder, below), pattern).Order(StringComparer.Ordinal) : [];
    }

    private static IEnumerable<string> PipPackagesOf(string folder)
    {
        string libraries = Path.Combine(folder, "lib");
        return !Directory.Exists(libraries) ? [] : Directory.GetDirectories(libraries, "python3*")
            .Select(python => Path.Combine(python, "site-packages")).Where(Directory.Exists)
            .SelectMany(packages => Directory.GetDirectories(packages, "*.dist-info"))
            .Where(info => Path.Combine(info, "INSTALLER") is var file && File.Exists(file)
                && File.ReadAllText(file).Trim() is "pip" or "uv")
            .Select(info => Path.GetFileNameWithoutExtension(info).Replace("-", "==", StringComparison.Ordinal))
            .Distinct().Order(StringComparer.Ordinal);
    }

    private static Dictionary<string, string> TextsOf(string file, string? below = null)
    {
        using JsonDocument document = JsonDocument.Parse(File.ReadAllBytes(file));
        JsonElement root = document.RootElement;
        Dictionary<string, string> texts = [];
        if (below is null || root.TryGetProperty(below, out root))
        {
            foreach (JsonProperty one in root.EnumerateObject()
                .Where(one => one.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number))
            {
                texts[one.Name] = one.Value.ToString();
            }
        }

        return texts;
    }
}
