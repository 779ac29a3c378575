using System.Runtime.InteropServices;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Reads values whose paths start at one folder.</summary>
internal sealed record ValueReader(string Folder)
{
    /// <summary>Makes a delegate of a type from its description; null where values hold no functions.</summary>
    internal Func<JsonElement, Type, ValueReader, Delegate>? ReadFunction { get; init; }

    /// <summary>Puts the item of a block in place of its placeholders in JSON text; null outside blocks.</summary>
    internal Func<string, string>? FillItem { get; init; }

    /// <summary>Is told each captured variable by name, and each future's value without; null for nobody.</summary>
    internal Action<string?, object?, Type>? OnCapture { get; init; }

    /// <summary>Gives the value of a captured variable from its source; null to read it each time.</summary>
    internal Func<JsonElement, Type, ValueReader, object?>? ReadVariable { get; init; }

    /// <summary>The object of the service that this process is; null for none.</summary>
    internal object? Service { get; init; }

    /// <summary>The values of the call that the campaign's program has given.</summary>
    internal AliasLinker Aliases { get; init; } = new();

    /// <summary>The results that have no file, in Base64, by their paths; null for none.</summary>
    internal IReadOnlyDictionary<string, string>? Given { get; init; }

    /// <summary>Is told the path and the type of each file in a value; null for nobody.</summary>
    internal Action<string, Type>? OnFile { get; init; }

    /// <exception cref="InvalidDataException">The path leaves the folder, or there is none.</exception>
    internal string PathOf(string path) => Folder.Length > 0 && RefPath.IsPlain(path) ? Path.Combine(Folder, path)
        : throw new InvalidDataException($"'{Printable.Of(path)}' is not the path of one of the value's files");

    /// <summary>Reads the next value of a call, with its aliases if there is an array of them.</summary>
    internal object? Read(JsonElement json, Type type, JsonElement aliases = default)
    {
        JsonCursor cursor = new(JsonMarshal.GetRawUtf8Value(json));
        return new GraphReader(this).Read(ref cursor, type, aliases);
    }

    /// <summary>Reads a result whose attachments are in the folder, which is empty text for none.</summary>
    internal object? Read(Stream json, Type type)
    {
        JsonElement aliases = Folder.Length > 0 && PathOf(ValueFiles.Aliases) is var path && File.Exists(path)
            ? JsonElement.Parse(File.ReadAllBytes(path)) : default;
        JsonCursor cursor = new(json);
        return new GraphReader(new ValueReader(Folder) { OnFile = OnFile }).Read(ref cursor, type, aliases);
    }

    /// <summary>Reads a result, whose own paths start at the folder of its file.</summary>
    internal object? ReadResult(string path, Type type)
    {
        if (Given?.GetValueOrDefault(path) is { } value)
        {
            using MemoryStream json = new(Convert.FromBase64String(value));
            return new ValueReader("").Read(json, type);
        }

        using FileStream file = File.OpenRead(PathOf(path));
        return new ValueReader(Path.GetDirectoryName(file.Name)!) { OnFile = OnFile }.Read(file, type);
    }

    /// <summary>Parses what the campaign's program has written.</summary>
    internal JsonElement Parse(string json) =>
        JsonElement.Parse(FillItem?.Invoke(json) ?? json, new JsonDocumentOptions { MaxDepth = int.MaxValue });
}
