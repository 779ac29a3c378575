using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Swarm.Grpc;

/// <summary>
/// The headers or trailers of a call. Values are text, or bytes if the name ends in <c>-bin</c>. Names may repeat, and
/// order is preserved.
/// </summary>
/// <remarks>Each entry is a lowercase name and its wire value, so bytes appear as base64.</remarks>
[SuppressMessage("Naming", "CA1710", Justification = "It is called metadata in every gRPC library.")]
[Obsolete("Use Grpc.Core.Metadata.", DiagnosticId = "SWARM0002")]
public sealed class GrpcMetadata : IReadOnlyCollection<KeyValuePair<string, string>>
{
    private const string BinarySuffix = "-bin";

    private readonly List<KeyValuePair<string, string>> _entries = [];

    /// <summary>The number of entries.</summary>
    public int Count => _entries.Count;

    /// <summary>Adds a text value.</summary>
    /// <param name="name">Letters, digits, <c>_</c>, <c>-</c> and <c>.</c>; converted to lower case.</param>
    /// <param name="value">Printable ASCII.</param>
    /// <exception cref="ArgumentException">
    /// The name or value is not valid in a header, or the name is reserved or ends in <c>-bin</c>.
    /// </exception>
    public void Add(string name, string value)
    {
        string key = CheckName(name);
        if (key.EndsWith(BinarySuffix, StringComparison.Ordinal))
        {
            throw new ArgumentException($"Metadata {key} holds bytes; give it bytes.", nameof(name));
        }

        if (value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            throw new ArgumentException(
                $"Metadata {key} holds more than printable ASCII; use a name ending in -bin and give it bytes.",
                nameof(value));
        }

        _entries.Add(new(key, value));
    }

    /// <summary>Adds a binary value.</summary>
    /// <param name="name">As for text, and ending in <c>-bin</c>.</param>
    /// <param name="value">Any bytes.</param>
    /// <exception cref="ArgumentException">The name is invalid or does not end in <c>-bin</c>.</exception>
    public void Add(string name, ReadOnlySpan<byte> value)
    {
        string key = CheckName(name);
        if (!key.EndsWith(BinarySuffix, StringComparison.Ordinal))
        {
            throw new ArgumentException($"Metadata {key} holds text; name it {key}-bin for bytes.", nameof(name));
        }

        _entries.Add(new(key, Convert.ToBase64String(value).TrimEnd('=')));
    }

    /// <summary>The last text value for a case-insensitive name, or null.</summary>
    public string? GetText(string name)
    {
        int index = _entries.FindLastIndex(entry => entry.Key.Equals(name, StringComparison.OrdinalIgnoreCase));
        return index < 0 ? null : _entries[index].Value;
    }

    /// <summary>
    /// The last binary value for a case-insensitive name ending in <c>-bin</c>; null if there is none or it is not
    /// base64.
    /// </summary>
    public byte[]? GetBytes(string name) => GetText(name) is { } text ? DecodeBytes(text) : null;

    /// <summary>Enumerates the entries in order.</summary>
    public IEnumerator<KeyValuePair<string, string>> GetEnumerator() => _entries.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The bytes of a binary value; null if it is not base64.</summary>
    internal static byte[]? DecodeBytes(string text)
    {
        // Senders may pad or not; .NET wants the padding.
        string padded = text.TrimEnd('=');
        padded = padded.PadRight((padded.Length + 3) / 4 * 4, '=');
        byte[] bytes = new byte[padded.Length / 4 * 3];
        return Convert.TryFromBase64String(padded, bytes, out int sizeBytes) ? bytes[..sizeBytes] : null;
    }

    /// <summary>Adds a received header, unless it is reserved by HTTP or gRPC.</summary>
    internal void AddReceived(string name, string? value)
    {
        string key = name.ToLowerInvariant();
        if (value is null || IsReserved(key))
        {
            return;
        }

        if (!key.EndsWith(BinarySuffix, StringComparison.Ordinal))
        {
            _entries.Add(new(key, value));
            return;
        }

        // Base64 has no comma, and proxies may join headers of one name by commas.
        foreach (string part in value.Split(',', StringSplitOptions.TrimEntries))
        {
            _entries.Add(new(key, part));
        }
    }

    private static string CheckName(string name)
    {
        string key = name.ToLowerInvariant();
        bool valid = key.Length > 0
            && key.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '_' or '-' or '.');
        return valid && !IsReserved(key)
            ? key
            : throw new ArgumentException(
                $"'{name}' is not a valid metadata name: use letters, digits, '_', '-' and '.', and no reserved name.",
                nameof(name));
    }

    private static bool IsReserved(string key) =>
        key.StartsWith(':')
        || key.StartsWith("grpc-", StringComparison.Ordinal)
        || key is "content-type" or "content-length" or "te" or "host" or "connection" or "transfer-encoding";
}
