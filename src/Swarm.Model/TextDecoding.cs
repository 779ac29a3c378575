using System.Text;

namespace Swarm.Model;

/// <summary>Reads text as strict UTF-8, or as its byte order mark says.</summary>
public static class TextDecoding
{
    private const string NotText = "is not text in UTF-8";

    // With its mark as the preamble, the reader does not switch to a lenient UTF-8 when it meets one.
    private static readonly UTF8Encoding s_strict =
        new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Reads a stream to its end. Line endings become line feeds.</summary>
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

        if (isTooLong)
        {
            throw new FormatException($"is larger than {maxBytes >> 20} MiB");
        }

        // UTF-16 without a mark is valid UTF-8, in which every second character is NUL.
        string text = Decode(bytes);
        if (text.Contains('\0'))
        {
            throw new FormatException(NotText);
        }

        return text.Replace("\r\n", "\n").Replace('\r', '\n');
    }

    /// <summary>Decodes the whole content of a stream.</summary>
    /// <exception cref="FormatException">It is not text. The message continues "the file …".</exception>
    internal static string Decode(MemoryStream bytes)
    {
        bytes.Position = 0;
        using StreamReader reader = new(bytes, s_strict, detectEncodingFromByteOrderMarks: true);
        try
        {
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException invalid)
        {
            throw new FormatException(NotText, invalid);
        }
    }
}
