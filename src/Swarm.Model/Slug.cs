using System.Text;

namespace Swarm.Model;

/// <summary>
/// An activity's folder name: its name if that is safe, otherwise a sanitized form plus eight digest digits to avoid
/// collisions.
/// </summary>
internal static class Slug
{
    private const int MaxLength = 64;
    private const int DigestDigits = 8;

    internal static string Of(string name)
    {
        Span<char> safe = stackalloc char[Math.Min(name.Length, MaxLength)];
        for (int i = 0; i < safe.Length; i++)
        {
            char c = name[i];
            safe[i] = char.IsAsciiLetterOrDigit(c) || c is '_' or '-' || (c == '.' && i > 0) ? c : '_';
        }

        return safe.SequenceEqual(name)
            ? name : $"{safe}-{Digest.Of(Encoding.UTF8.GetBytes(name)).ToString()[..DigestDigits]}";
    }
}
