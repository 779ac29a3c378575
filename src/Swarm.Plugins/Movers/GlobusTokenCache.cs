using System.Net.Http.Headers;
using System.Text;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Caches the access tokens of the agent's Globus application, and renews them with its secret before they expire.
/// </summary>
internal sealed class GlobusTokenCache(GlobusOptions options, HttpTransport transport, MoverTools tools)
{
    private const string TransferScope = "urn:globus:auth:scope:transfer.api.globus.org:all";

    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly SortedSet<string> _scopes = new(StringComparer.Ordinal) { TransferScope };
    private Task<(string Text, DateTimeOffset Ends)>? _token;

    /// <summary>Returns a token for all scopes requested so far.</summary>
    /// <exception cref="SwarmException">
    /// Globus issued none; <see cref="ErrorCode.PeerUnreachable"/> if a retry may succeed.
    /// </exception>
    internal async ValueTask<string> GetAsync(CancellationToken cancellationToken)
    {
        Task<(string Text, DateTimeOffset Ends)> token;
        lock (_gate)
        {
            bool isGood = _token is { IsCompleted: false }
                || (_token is { IsCompletedSuccessfully: true } one
                    && tools.Time.GetUtcNow() + s_margin < one.GetAwaiter().GetResult().Ends);
            token = isGood ? _token! : _token = RequestTokenAsync(string.Join(' ', _scopes));
        }

        return (await token.WaitAsync(cancellationToken)).Text;
    }

    /// <summary>Discards the cached token after it was rejected.</summary>
    internal void Invalidate()
    {
        lock (_gate)
        {
            _token = null;
        }
    }

    /// <summary>Adds scopes for the next token.</summary>
    internal void AddScopes(IEnumerable<string> scopes)
    {
        lock (_gate)
        {
            _token = null;
            _scopes.UnionWith(scopes);
        }
    }

    private async Task<(string Text, DateTimeOffset Ends)> RequestTokenAsync(string scopes)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"{options.AuthUrl}/v2/oauth2/token")
        {
            Content = new FormUrlEncodedContent(new Dictionary<string, string>
            {
                ["grant_type"] = "client_credentials",
                ["scope"] = scopes,
            }),
        };
        string secret = SecretFile.Read(options.SecretFile, "movers.globus.secretFile");
        request.Headers.Authorization = new AuthenticationHeaderValue(
            "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{options.ClientId}:{secret}")));
        GlobusResponse answer = await GlobusResponse.OfAsync(request, transport, tools, CancellationToken.None);
        bool isRefused = answer.Status is >= 400 and < 500 and not (408 or 429);
        if (isRefused && scopes != TransferScope)
        {
            // One collection's scope must not block the others. Calls request the scopes that they need again.
            lock (_gate)
            {
                _scopes.IntersectWith([TransferScope]);
            }

            return await RequestTokenAsync(TransferScope);
        }

        if (isRefused)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"Globus issues no token to client {options.ClientId} (HTTP status {answer.Status}); check that "
                + "movers.globus.clientId and the secret match and are not revoked");
        }

        if (answer.Status != 200 || answer.Body.Text("access_token") is not { Length: > 0 } token
            || token.Any(one => one is <= ' ' or > '~'))
        {
            throw new SwarmException(ErrorCode.PeerUnreachable, $"Globus Auth returned no token ({answer.Problem})")
            {
                Outage = HttpRequester.OutageOf(answer.Status),
            };
        }

        long seconds = Math.Clamp(answer.Body.Number("expires_in") ?? 0, 0, int.MaxValue);
        return (token, tools.Time.GetUtcNow() + TimeSpan.FromSeconds(seconds));
    }
}
