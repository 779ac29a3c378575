using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Reads a file's digest from the response headers: <c>Repr-Digest</c> (RFC 9530) or the older <c>Digest</c> (RFC
/// 3230).
/// </summary>
internal static class HttpDigest
{
    private static readonly (string Header, Regex Form)[] s_forms =
    [
        ("Repr-Digest", new Regex("(?:^|,) *sha-256=:([A-Za-z0-9+/=]{44}):", RegexOptions.CultureInvariant)),
        ("Digest", new Regex(
            "(?:^|,) *sha-256=([A-Za-z0-9+/=]{44})", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)),
    ];

    /// <summary>The SHA-256 in a response; null if there is none.</summary>
    internal static Digest? Of(HttpResponseMessage answer)
    {
        foreach ((string header, Regex form) in s_forms)
        {
            Match match = form.Match(string.Join(',', Values(answer.Headers, header).Concat(
                Values(answer.Content.Headers, header))));
            byte[] bytes = new byte[Digest.SizeBytes + 1];
            if (match.Success
                && Convert.TryFromBase64String(match.Groups[1].Value, bytes, out int length)
                && length == Digest.SizeBytes)
            {
                return new Digest(bytes.AsSpan(0, length));
            }
        }

        return null;
    }

    private static IEnumerable<string> Values(HttpHeaders headers, string name) =>
        headers.TryGetValues(name, out IEnumerable<string>? values) ? values : [];
}
