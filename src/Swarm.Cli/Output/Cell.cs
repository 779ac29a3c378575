using System.Globalization;
using Swarm.Analysis.Statistics;
using Swarm.Model;

namespace Swarm.Cli.Output;

/// <summary>One value in both output forms.</summary>
/// <param name="Value">
/// The exact value for JSON: null, a string, a number, a Boolean, a list of strings, or a map of numbers. The unit is
/// part of the key.
/// </param>
/// <param name="Text">The text for tables.</param>
/// <param name="Tone">The highlighting.</param>
internal readonly record struct Cell(object? Value, string Text, Tone Tone = Tone.Plain)
{
    // The first 12 digits of a generated id are its time in milliseconds.
    private const int ShortIdLength = 12;

    /// <summary>A shorter text for a narrow terminal; null if there is none.</summary>
    internal string? Short { get; init; }

    /// <summary>Whether the text is repeated below a table that has no room for it, as a remedy must be.</summary>
    internal bool IsEssential { get; init; }

    /// <summary>A campaign's id or a digest. Its short form is a prefix, which selects a campaign.</summary>
    internal static Cell Id(string id) => Of(id) with { Short = ShortId(id) };

    /// <summary>A prefix of a generated id or a digest; an id that a user chose stays whole.</summary>
    internal static string ShortId(string id) =>
        id.Length >= 32 && id.All(char.IsAsciiHexDigitLower) ? id[..ShortIdLength] : Printable.Of(id, 2000);

    /// <summary>A problem or its remedy, which is always shown in full.</summary>
    internal static Cell Reason(string text, Tone tone = Tone.Plain) => Of(text, tone) with { IsEssential = true };

    /// <summary>A string. Control characters are escaped, never sent to the terminal.</summary>
    internal static Cell Of(string? text, Tone tone = Tone.Plain) => new(text ?? "", Printable.Of(text, 2000), tone);

    internal static Cell Of(long number) => new(number, number.ToString(CultureInfo.InvariantCulture));

    /// <summary>A count, shown as a faint dash when it is 0.</summary>
    internal static Cell Count(long number) => number == 0 ? new(0L, "-", Tone.Faint) : Of(number);

    internal static Cell Of(bool value) => new(value, value ? "yes" : "no");

    internal static Cell Of(IReadOnlyList<string> words) =>
        new(words, words.Count == 0 ? "-" : string.Join(", ", words.Select(word => Printable.Of(word))));

    /// <summary>A duration; microseconds in JSON.</summary>
    internal static Cell Of(TimeSpan span) => span == TimeSpan.Zero
        ? new(0L, "-", Tone.Faint)
        : new((long)span.TotalMicroseconds, Quantities.Duration(span));

    /// <summary>A timestamp; microseconds since 1970 in JSON.</summary>
    internal static Cell Of(DateTimeOffset? time) => time is not { } at || at == DateTimeOffset.UnixEpoch
        ? new(null, "-", Tone.Faint)
        : new((at - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond, Quantities.Time(at))
        {
            Short = at.ToLocalTime().ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture),
        };

    /// <summary>An amount of bytes.</summary>
    internal static Cell Bytes(long sizeBytes) =>
        sizeBytes == 0 ? new(0L, "-", Tone.Faint) : new(sizeBytes, Quantities.Bytes(sizeBytes));

    /// <summary>The size of a file, which may be empty.</summary>
    internal static Cell FileSize(long sizeBytes) => new(sizeBytes, Quantities.Bytes(sizeBytes));

    /// <summary>The state of a campaign or activity.</summary>
    internal static Cell Of(ActivityState state) => new(state.ToString(), state.ToString(), ToneOf(state));

    /// <summary>Requested or offered resources.</summary>
    internal static Cell Of(Resources amount)
    {
        string memory = amount.MemoryBytes > 0 ? $", {Quantities.Bytes(amount.MemoryBytes)}" : "";
        string gpus = amount.Gpus > 0 ? $", {amount.Gpus} GPU" : "";
        string cores = amount.Cores == 1 ? "core" : "cores";
        string text = $"{amount.Cores.ToString("0.###", CultureInfo.InvariantCulture)} {cores}{memory}{gpus}";
        return new(text, text);
    }

    /// <summary>The tone of a state.</summary>
    internal static Tone ToneOf(ActivityState state) => state switch
    {
        ActivityState.Completed => Tone.Good,
        ActivityState.Failed => Tone.Bad,
        ActivityState.Running or ActivityState.StagingIn or ActivityState.Assigned => Tone.Busy,
        ActivityState.Canceled or ActivityState.Skipped => Tone.Strong,
        _ => Tone.Faint,
    };

    internal static Cell Hours(double hours) => new(hours, Quantities.Hours(hours));
}
