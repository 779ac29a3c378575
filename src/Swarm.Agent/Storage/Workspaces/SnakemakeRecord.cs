using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>A file in which Snakemake records that a job has begun an output, or has finished it.</summary>
/// <param name="Folder">The folder in which Snakemake ran, from the project's; empty for that one.</param>
/// <param name="Output">The output, as the workflow names it.</param>
/// <param name="IsIncomplete">Whether it marks the output as begun. Otherwise it says how the output was made.</param>
internal sealed record SnakemakeRecord(string Folder, string Output, bool IsIncomplete)
{
    private const string OwnFolder = ".snakemake";
    private const string Finished = "metadata";
    private const string Incomplete = "incomplete";

    /// <summary>Whether a path from the project's folder is one of Snakemake's own files or folders.</summary>
    internal static bool IsSnakemakes(string path) => path.Split('/').Contains(OwnFolder);

    /// <summary>Whether a later run in another place has no use for a path, such as a lock or an environment.</summary>
    internal static bool IsDispensable(string path) =>
        path.Split('/').SkipWhile(name => name != OwnFolder).Skip(1).FirstOrDefault()
            is not (null or Finished or Incomplete);

    /// <summary>The record at a path from the project's folder; null if that is no record.</summary>
    internal static SnakemakeRecord? At(string path)
    {
        string[] names = path.Split('/');
        int own = Array.IndexOf(names, OwnFolder);
        if (own < 0 || names[(own + 1)..] is not [(Finished or Incomplete) and var kind, .. var parts])
        {
            return null;
        }

        // The name is the output's in Base64. A long one is split into folders whose names start with '@'.
        string encoded = string.Concat(parts.Select(part => part.TrimStart('@')));
        return encoded.Length == 0 || !Base64Url.IsValid(encoded) ? null : new SnakemakeRecord(
            string.Join('/', names[..own]),
            Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded)),
            kind == Incomplete);
    }

    /// <summary>
    /// The start and the logs of the job that a record calls finished; 0 and none if it does not say.
    /// </summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    internal static (long StartNanos, string[] Logs) ReadJob(string path)
    {
        try
        {
            using FileStream file = File.OpenRead(path);
            JsonNode? job = JsonNode.Parse(file);
            return (
                (long)((job?["starttime"]?.GetValue<decimal>() ?? 0) * 1_000_000) * 1000,
                [.. (job?["log"]?.AsArray() ?? []).Select(log => $"{log}")]);
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException or FormatException
            or OverflowException or ArgumentException)
        {
            return (0, []);
        }
    }
}
