using System.Text;
using System.Text.Unicode;

namespace Swarm.Model;

/// <summary>Decodes text files as editors and spreadsheets save them.</summary>
public static class TextDecoding
{
    private const int Windows1252 = 1252;

    /// <summary>
    /// Decodes UTF-8, UTF-16 or UTF-32 with a byte order mark, UTF-8 or UTF-16 without one, and Windows-1252 in each
    /// line that is not UTF-8. The mark is removed.
    /// </summary>
    /// <exception cref="FormatException">The bytes are not text. The message continues "the file …".</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        Encoding? encoding = bytes switch
        {
            [0x50, 0x4B, 3, 4, ..] or [0xD0, 0xCF, 0x11, 0xE0, ..] =>
                throw new FormatException("is a workbook or an archive, not text"),
            [0x1F, 0x8B, ..] => throw new FormatException("is compressed with gzip"),
            [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
            [0xFF, 0xFE, ..] or [not 0, 0, not 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, not 0, 0, not 0, ..] => Encoding.BigEndianUnicode,
            _ when Utf8.IsValid(bytes) => Encoding.UTF8,
            _ => null,
        };
        bytes = bytes.StartsWith(Encoding.UTF8.Preamble) ? bytes[3..] : bytes;
        string text = (encoding?.GetString(bytes) ?? DecodeLines(bytes)).TrimStart('\uFEFF');
        return text.Contains('\0') ? throw new FormatException("is binary, not text") : text;
    }

    /// <summary>Reads a stream to its end and decodes it. Line endings become line feeds.</summary>
    /// <exception cref="FormatException">
    /// It is longer than <paramref name="maxBytes"/> or is not text. The message continues "the file …".
    /// </exception>
    public static string Read(Stream stream, int maxBytes)
    {
        // A pipe or a device does not report its length.
        using MemoryStream bytes = new();
        byte[] piece = new byte[1 << 16];
        bool isTooLong = stream.CanSeek && stream.Length > maxBytes;
        for (int count; !isTooLong && (count = stream.Read(piece)) > 0; isTooLong = bytes.Length > maxBytes)
        {
            bytes.Write(piece, 0, count);
        }

        return isTooLong
            ? throw new FormatException($"is larger than {maxBytes >> 20} MiB")
            : Decode(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)).Replace("\r\n", "\n").Replace('\r', '\n');
    }

    // A list that was joined from several files may have lines in both encodings.
    private static string DecodeLines(ReadOnlySpan<byte> bytes)
    {
        Encoding legacy = CodePagesEncodingProvider.Instance.GetEncoding(Windows1252)!;
        StringBuilder text = new(bytes.Length);
        while (!bytes.IsEmpty)
        {
            ReadOnlySpan<byte> line = bytes.IndexOfAny("\r\n"u8) is >= 0 and var end ? bytes[..(end + 1)] : bytes;
            text.Append((Utf8.IsValid(line) ? Encoding.UTF8 : legacy).GetString(line));
            bytes = bytes[line.Length..];
        }

        return text.ToString();
    }
}
