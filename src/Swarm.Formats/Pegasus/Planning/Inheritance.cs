using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// What an agent needs to know of the outer workflow, to import a sub-workflow that a job has written.
/// </summary>
internal sealed record Inheritance
{
    private static readonly JsonSerializerOptions s_json = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters =
        {
            new AsText<DataRef>(DataRef.Parse),
            new AsText<DataRef.Uri>(text => (DataRef.Uri)DataRef.Parse(text)),
            new AsText<Digest>(text => Digest.TryParse(text, out Digest digest) ? digest : throw new JsonException()),
            new AsText<Regex>(CatalogReader.PatternOf),
        },
    };

    /// <summary>The sub-workflow job, without its hooks and profiles.</summary>
    public required Job Job { get; init; }

    /// <summary>The sources of the files that the job reads.</summary>
    public required IReadOnlyDictionary<string, FileSource> Inputs { get; init; }

    /// <summary>The names of those that the importing activity has in its working directory.</summary>
    public required IReadOnlyList<string> Staged { get; init; }

    /// <summary>The files that the job writes.</summary>
    public required IReadOnlyList<FileUse> Outputs { get; init; }

    /// <summary>The outer activities that the sub-workflow can read from, whose names it must not take.</summary>
    public required IReadOnlyList<string> OuterActivities { get; init; }

    public required CatalogSet Catalogs { get; init; }

    /// <summary>See <see cref="ILocalFiles.Added"/>.</summary>
    public required IReadOnlyDictionary<string, DataRef> LocalFiles { get; init; }

    public required IReadOnlyList<Hook> ErrorHooks { get; init; }

    /// <summary>The name of the outermost workflow.</summary>
    public required string RootName { get; init; }

    /// <summary>See <see cref="WorkflowScope.Sites"/>.</summary>
    public required IReadOnlyList<string> Sites { get; init; }

    /// <summary>The length that is left for an activity's name after the name of the sub-workflow.</summary>
    public required int MaxNameLength { get; init; }

    public required PegasusOptions Options { get; init; }

    /// <summary>The URLs of the folders that receive its staged-out files; null if no file goes to a URL.</summary>
    public IReadOnlyList<string>? UploadFolders { get; init; }

    /// <summary>The URLs of the files that do not go to just those folders, by their logical names.</summary>
    public Dictionary<string, string[]>? UploadPlaces { get; init; }

    /// <exception cref="JsonException">The text is not the result of <see cref="ToJson"/>.</exception>
    internal static Inheritance Parse(string json) =>
        JsonSerializer.Deserialize<Inheritance>(json, s_json) ?? throw new JsonException("null");

    internal string ToJson() => JsonSerializer.Serialize(this, s_json);

    private sealed class AsText<T>(Func<string, T> parse) : JsonConverter<T>
        where T : notnull
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            parse(reader.GetString() ?? "");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
