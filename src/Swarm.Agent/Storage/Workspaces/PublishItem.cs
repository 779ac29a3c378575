using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// A stored output file and its publication path. The list is saved in the attempt's folder, where it protects the
/// files from eviction until the log has decided on the result, also across a restart.
/// </summary>
/// <param name="Place">The published path of its declared output, relative to the agent's root.</param>
/// <param name="Below">Its path below that; empty if the output is the file itself.</param>
/// <param name="Content">Its hexadecimal digest.</param>
/// <param name="Executable">Whether it is executable.</param>
internal sealed record PublishItem(string Place, string Below, string Content, bool Executable)
{
    private const string FileName = "kept.json";

    /// <summary>Whether it is an empty folder.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDirectory { get; init; }

    /// <summary>Its <see cref="OutputFile.WriteOrder"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int WriteOrder { get; init; }

    /// <summary>Where the times of its attempt's files belong; the default in lists of older releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public WriteWindow Window { get; init; }

    /// <summary>The mode that the program gave it; null if the program did not run in this attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int? Mode { get; init; }

    /// <summary>
    /// Whether it is published before its result is reported. Releases up to 0.2.0 published afterwards.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PrecedesResult { get; init; }

    /// <summary>The publication path, relative to the agent's root.</summary>
    internal string Target => RefPath.Join(Place, Below);

    /// <summary>Whether an attempt left a list.</summary>
    internal static bool IsIn(string runFolder) => File.Exists(Path.Combine(runFolder, FileName));

    /// <summary>Creates the item for an output file.</summary>
    internal static PublishItem Of(Workspace workspace, OutputFile file, WriteWindow window, int? mode)
    {
        (string place, string below) = Locate(workspace, file.Path);
        return new PublishItem(place, below, file.Digest.ToString(), file.Executable)
        {
            IsDirectory = file.IsDirectory,
            WriteOrder = file.WriteOrder,
            Window = window,
            Mode = mode,
            PrecedesResult = true,
        };
    }

    /// <summary>The published path of the output to which a manifest's path belongs, and the rest of it.</summary>
    internal static (string Place, string Below) Locate(Workspace workspace, string path)
    {
        string[] parts = path.Split('/', 2);
        OutputPlace place = workspace.OutputNamed(parts[0]) ?? workspace.PlaceOf(parts[0]);
        return (place.PublishedPath, parts.Length > 1 ? parts[1] : "");
    }

    /// <summary>Writes the list of an attempt.</summary>
    internal static void Write(string runFolder, IReadOnlyList<PublishItem> items)
    {
        string path = Path.Combine(runFolder, FileName);
        try
        {
            File.WriteAllBytes(
                path, JsonSerializer.SerializeToUtf8Bytes(items, WorkspaceJson.Default.IReadOnlyListPublishItem));
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    /// <summary>Reads the list of an attempt; empty when it left none.</summary>
    internal static IReadOnlyList<PublishItem> Read(string runFolder)
    {
        // An activity without outputs has none, and the exception cost 85 µs of CPU for each.
        if (!IsIn(runFolder))
        {
            return [];
        }

        try
        {
            byte[] list = File.ReadAllBytes(Path.Combine(runFolder, FileName));
            return JsonSerializer.Deserialize(list, WorkspaceJson.Default.IReadOnlyListPublishItem) ?? [];
        }
        catch (Exception unusable) when (unusable is IOException or JsonException)
        {
            return [];
        }
    }
}

[JsonSerializable(typeof(IReadOnlyList<PublishItem>))]
[JsonSerializable(typeof(HashSet<string>))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class WorkspaceJson : JsonSerializerContext;
