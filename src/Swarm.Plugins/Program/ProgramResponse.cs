using System.Text.Json;
using System.Text.Json.Serialization;
using Swarm.Model;

namespace Swarm.Plugins.Program;

/// <summary>
/// One JSON line printed by a plugin program. Absent fields are null, and unknown fields are ignored.
/// </summary>
internal sealed record ProgramResponse
{
    private const int MaxReasonLength = 500;

    /// <summary>The plugin's one-line description.</summary>
    public string? Description { get; init; }

    /// <summary>The version of the plugin or its tool; in a listing, a file's version.</summary>
    public string? Version { get; init; }

    /// <summary>Whether it works on this machine.</summary>
    public bool? Usable { get; init; }

    /// <summary>The results of the plugin's check.</summary>
    public IReadOnlyList<string>? Findings { get; init; }

    /// <summary>The options and limits that the plugin supports.</summary>
    public IReadOnlyList<string>? Offers { get; init; }

    /// <summary>The optional verbs that the plugin supports.</summary>
    public IReadOnlyList<string>? Answers { get; init; }

    /// <summary>The handle by which the plugin finds its work after an agent restart.</summary>
    public string? Handle { get; init; }

    /// <summary>A line of progress.</summary>
    public string? Progress { get; init; }

    /// <summary>The completed fraction, from 0 to 1.</summary>
    public double? Fraction { get; init; }

    /// <summary>Whether the attempt succeeded.</summary>
    public bool? Done { get; init; }

    /// <summary>Why an attempt failed.</summary>
    public string? Failed { get; init; }

    /// <summary>The name of the error code of a failure.</summary>
    public string? Code { get; init; }

    /// <summary>The reasons for rejecting an activity; empty if it is accepted.</summary>
    public IReadOnlyList<string?>? Refused { get; init; }

    /// <summary>Whether no trace of an attempt's work is left.</summary>
    public bool? Gone { get; init; }

    /// <summary>The URI schemes that a mover handles.</summary>
    public IReadOnlyList<string>? Schemes { get; init; }

    /// <summary>Whether a mover can also upload.</summary>
    public bool? Sends { get; init; }

    /// <summary>A transfer's fixed overhead, in seconds.</summary>
    public double? CostSeconds { get; init; }

    /// <summary>A listed file's path below the location; empty if the location is the file.</summary>
    public string? File { get; init; }

    /// <summary>The length of that file.</summary>
    public long? SizeBytes { get; init; }

    /// <summary>The digest of that file.</summary>
    public string? Sha256 { get; init; }

    /// <summary>Whether that file may be executed.</summary>
    public bool? Executable { get; init; }

    /// <summary>The bytes transferred since the last report.</summary>
    public long? MovedBytes { get; init; }

    /// <summary>Whether this line is the final result.</summary>
    internal bool IsEnd => Done == true || Gone == true || Failed is not null || Refused is not null;

    /// <summary>The outcome of a rejected activity.</summary>
    internal PluginOutcome Refusal => new(
        ErrorCode.PluginRefused, string.Join("; ", Refused!.Select(reason => Printable.Of(reason, MaxReasonLength))));

    /// <summary>The error code of a failure; an unknown one maps to <see cref="ErrorCode.PluginFailed"/>.</summary>
    internal ErrorCode ErrorCode => Enum.TryParse(Code, out ErrorCode code) && Enum.IsDefined(code)
        && code != ErrorCode.None ? code : ErrorCode.PluginFailed;

    /// <summary>The last response line in a text that matches the predicate, or null.</summary>
    internal static ProgramResponse? LastIn(string text, Func<ProgramResponse, bool> isWanted)
    {
        string[] lines = text.Split('\n');
        for (int i = lines.Length - 1; i >= 0; i--)
        {
            if (Read(lines[i]) is { } answer && isWanted(answer))
            {
                return answer;
            }
        }

        return null;
    }

    /// <summary>Parses a line; null if it is not a response.</summary>
    internal static ProgramResponse? Read(string line)
    {
        // An exception for each of many incomplete lines would take minutes.
        if (!line.StartsWith('{') || !line.Contains('}'))
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize(line, ProgramResponseJson.Default.ProgramResponse);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ProgramResponse))]
internal sealed partial class ProgramResponseJson : JsonSerializerContext;
