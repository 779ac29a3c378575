using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Lab.Results;

/// <summary>The folder of an experiment's results. Each run is saved when it ends, so a series can resume.</summary>
internal sealed class ResultFolder(string path)
{
    private const string Index = "results.json";

    /// <summary>How the lab writes JSON, in files and to its nodes.</summary>
    internal static JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private static JsonSerializerOptions Indented { get; } = new(Json) { WriteIndented = true };

    internal string Path => path;

    /// <summary>Names a run by everything that determines it.</summary>
    /// <param name="environment">The backend, its hosts and the version of Swarm.</param>
    internal static string FileOf(Setup setup, int seed, string environment) =>
        $"runs/{Digest.Of(JsonSerializer.SerializeToUtf8Bytes<object[]>([setup, environment], Json)).ToString()[^12..]}"
        + $"-seed-{seed}.json";

    /// <summary>A saved run; null if there is none or it is damaged.</summary>
    internal RunRecord? FindRun(string file) => Read<RunRecord>(file);

    internal void SaveRun(string file, RunRecord run)
    {
        foreach ((string agent, string[] lines) in run.Logs)
        {
            Write($"{file[..^".json".Length]}/{agent}.log", string.Join('\n', lines) + "\n");
        }

        Write(file, JsonSerializer.Serialize(run, Json));
    }

    internal void SaveIndex(ExperimentResult result) => Write(Index, JsonSerializer.Serialize(result, Indented));

    /// <exception cref="FormatException">The folder has no complete results.</exception>
    internal ExperimentResult Load()
    {
        ExperimentResult result = Read<ExperimentResult>(Index) ?? throw Missing(Index);
        return result with
        {
            Cases =
            [
                .. result.Cases.Select(
                    one => one with { Runs = [.. one.Files.Select(file => FindRun(file) ?? throw Missing(file))] }),
            ],
        };
    }

    internal void Write(string file, string text) => Write(file, writer => writer.Write(text));

    /// <summary>Replaces a file atomically.</summary>
    internal void Write(string file, Action<TextWriter> write)
    {
        string full = System.IO.Path.Combine(path, file);
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(full)!);
        using (StreamWriter writer = new($"{full}.part"))
        {
            write(writer);
        }

        File.Move($"{full}.part", full, overwrite: true);
    }

    private FormatException Missing(string file) => new(
        $"'{path}' has no readable {Printable.Of(file)}. Name a folder that 'swarm lab run' wrote, or run it again.");

    private T? Read<T>(string file)
        where T : class
    {
        try
        {
            using FileStream stream = File.OpenRead(System.IO.Path.Combine(path, file));
            return JsonSerializer.Deserialize<T>(stream, Json);
        }
        catch (Exception unread) when (unread is JsonException or FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
