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
        StringBuilder safe = new();
        foreach (char c in name.AsSpan(0, Math.Min(name.Length, MaxLength)))
        {
            bool plain = char.IsAsciiLetterOrDigit(c) || c is '_' or '-' || (c == '.' && safe.Length > 0);
            safe.Append(plain ? c : '_');
        }

        string text = safe.ToString();
        return text == name ? text : $"{text}-{Digest.Of(Encoding.UTF8.GetBytes(name)).ToString()[..DigestDigits]}";
    }
}
