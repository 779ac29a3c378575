using System.Text;
using System.Text.RegularExpressions;
using FsCheck;
using FsCheck.Fluent;
using Swarm.UnitTests.Wire;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>Inputs that differ a little from valid samples, so that they get past a reader's first checks.</summary>
internal static partial class Mutations
{
    private const int MaxLength = 1 << 16;

    private static readonly string[] s_tokens =
    [
        "", "0", "-1", "1", "0.5", "255", "65536", "2147483647", "2147483648", "-2147483648", "9223372036854775807",
        "99999999999999999999999999999999", "1e308", "1e999", "NaN", "Infinity", "null", "true", "[]", "{}", "\"\"",
        "[", "]", "{", "}", "\"", "'", "\\", ":", ": ", ",", ";", "|", "=", "-", "- ", ".", "/", "#", "%", "*", "?",
        "&a ", "*a", "<<: ", "!!", "${A}", "%%1.0%%", " ", "\t", "\n", "\r", "\0", "\\u0000", "\\ud800", "\\U00110000",
        "é", "\u0663", "\u017F", "\u212A", "\u00A0", "\u2028", "\uFEFF", "\U0001F600",
    ];

    // The extremes of fixed-width and of variable-length integers.
    private static readonly byte[][] s_numbers =
    [
        [0], [1], [0x7E], [0xFF], [0x7F, 0xFF, 0xFF, 0xFF], [0xFF, 0xFF, 0xFF, 0x7F], [0xFE, 0xFF, 0xFF, 0xFF, 0x0F],
        [0x80, 0x80, 0x80, 0x80, 0x02], [0xFE, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01],
    ];

    /// <summary>Short texts of letters and of what parsers treat specially.</summary>
    internal static Gen<string> Words { get; } =
        from count in Gen.Choose(0, 4)
        from parts in Gen.OneOf(Gen.Elements(s_tokens), Gen.Elements("a", "b", "name")).ArrayOf(count)
        select string.Concat(parts);

    private static Gen<Random> Randoms => Gen.Choose(0, int.MaxValue - 1).Select(seed => new Random(seed));

    /// <summary>The samples with up to three edits of their words and lines, and now and then damaged bytes.</summary>
    internal static Gen<string> OfText(params string[] samples)
    {
        string[] words = [.. samples.SelectMany(text => Word().Matches(text)).Select(word => word.Value).Distinct()];
        return Gen.Frequency(
            (9, from text in Gen.Elements(samples) from random in Randoms select Edit(text, words, random)),
            (1, Damage.To(Gen.Elements(samples).Select(Encoding.UTF8.GetBytes)).Select(Encoding.UTF8.GetString)));
    }

    /// <summary>The same as the bytes of a file, which may not be UTF-8.</summary>
    internal static Gen<byte[]> OfFile(params string[] samples) => Gen.Frequency(
        (9, OfText(samples).Select(Encoding.UTF8.GetBytes)),
        (1, OfBytes([.. samples.Select(Encoding.UTF8.GetBytes), .. samples.Select(Encoding.Unicode.GetBytes)])));

    /// <summary>The samples with up to three bytes changed or replaced by extreme numbers, or damaged more.</summary>
    internal static Gen<byte[]> OfBytes(params byte[][] samples) => Gen.Frequency(
        (9, from bytes in Gen.Elements(samples) from random in Randoms select Edit(bytes, random)),
        (1, Damage.To(Gen.Elements(samples))));

    private static byte[] Edit(byte[] bytes, Random random)
    {
        for (int edits = EditCount(random); edits > 0 && bytes.Length > 0; edits--)
        {
            int at = random.Next(bytes.Length);
            byte[] other = random.Next(4) switch
            {
                0 => [(byte)(bytes[at] ^ (1 << random.Next(8)))],
                1 => [(byte)random.Next(16)],
                2 => [(byte)random.Next(256)],
                _ => s_numbers[random.Next(s_numbers.Length)],
            };
            int end = Math.Min(bytes.Length, at + (random.Next(2) == 0 ? 1 : other.Length));
            bytes = [.. bytes[..at], .. other, .. bytes[end..]];
        }

        return bytes;
    }

    private static string Edit(string text, string[] words, Random random)
    {
        for (int edits = EditCount(random); edits > 0 && text.Length is > 0 and < MaxLength; edits--)
        {
            MatchCollection places = (random.Next(6) == 0 ? Line() : Word()).Matches(text);
            Match place = places[random.Next(places.Count)];
            string token = s_tokens[random.Next(s_tokens.Length)];
            string other = random.Next(12) switch
            {
                < 4 => token,
                < 7 => words[random.Next(words.Length)],
                7 => place.Value.Insert(random.Next(place.Length + 1), token),
                8 => "",
                9 => place.Value + place.Value,
                10 => places[random.Next(places.Count)].Value,
                _ => Repeated(random.Next(2) == 0 ? token : place.Value, random),
            };
            text = text[..place.Index] + other + text[(place.Index + place.Length)..];
        }

        // An edit may have split a surrogate pair, and no file decodes to half of one.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));
    }

    private static int EditCount(Random random) => random.Next(20) == 0 ? 0 : 1 + random.Next(1 + random.Next(3));

    private static string Repeated(string text, Random random) => string.Concat(
        Enumerable.Repeat(text, Math.Min(4 << random.Next(random.Next(14)), MaxLength / (text.Length + 1))));

    [GeneratedRegex(@"[A-Za-z]+|[0-9]+|\s+|.")]
    private static partial Regex Word();

    // Or a bracketed value without another one in it.
    [GeneratedRegex(@"\{[^{}]*\}|\[[^\[\]]*\]|[^\n{\[]+\n?|(?s:.)")]
    private static partial Regex Line();
}
