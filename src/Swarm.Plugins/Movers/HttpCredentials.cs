using System.Text;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Chooses and applies the credential for each request, so that none follows a redirect elsewhere.</summary>
internal static class HttpCredentials
{
    private const string Setting = "movers.http.credentials";

    /// <summary>Adds the credential with the longest prefix that covers the request's URL.</summary>
    /// <exception cref="SwarmException">That credential is unusable.</exception>
    internal static void Apply(IReadOnlyList<HttpCredentialOptions> credentials, HttpRequestMessage request)
    {
        if (credentials.Where(one => Covers(one, request.RequestUri!)).MaxBy(one => one.Prefix.Length) is { } found)
        {
            Add(found, request);
        }
    }

    /// <summary>What is wrong with a configured credential.</summary>
    internal static IEnumerable<string> ProblemsOf(HttpCredentialOptions credential) =>
        PrefixOf(credential) is null ? [$"{Setting}: a prefix must have the form https://HOST/PATH"]
        : credential.Owners.Count == 0 ? [$"{Setting} for {credential.Prefix}: {OwnerList.Required}"]
        : SecretFile.ProblemOf(() =>
        {
            using HttpRequestMessage request = new();
            Add(credential, request);
        });

    private static Uri? PrefixOf(HttpCredentialOptions credential) =>
        Uri.TryCreate(credential.Prefix, UriKind.Absolute, out Uri? prefix)
        && prefix is { Scheme: "http" or "https", UserInfo.Length: 0, Query.Length: 0 } ? prefix : null;

    // A server may resolve an encoded '/..', or '..;', to a path outside the prefix.
    private static bool Covers(HttpCredentialOptions credential, Uri url) =>
        PrefixOf(credential) is { } prefix
        && (prefix.Scheme, prefix.IdnHost, prefix.Port) == (url.Scheme, url.IdnHost, url.Port)
        && $"{url.AbsolutePath}/".StartsWith($"{prefix.AbsolutePath.TrimEnd('/')}/", StringComparison.Ordinal)
        && !Uri.UnescapeDataString(url.AbsolutePath).Split('/', '\\', ';').Contains("..");

    private static void Add(HttpCredentialOptions credential, HttpRequestMessage request)
    {
        string setting = $"{Setting} for {credential.Prefix}:";
        string secret = credential.User is null
            ? SecretFile.Read(credential.TokenFile, $"{setting} tokenFile")
            : SecretFile.Read(credential.PasswordFile, $"{setting} passwordFile");
        string value = credential.User is { } user
            ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{secret}"))}"
            : credential.Header is null ? $"Bearer {secret}" : secret;
        if (!request.Headers.TryAddWithoutValidation(credential.Header ?? "Authorization", value))
        {
            throw new SwarmException(ErrorCode.CannotStart, $"{setting} header is not the name of a request header");
        }
    }
}
