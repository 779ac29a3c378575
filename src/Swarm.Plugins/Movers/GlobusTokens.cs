using System.Net.Http.Headers;
using System.Text;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// The access tokens of the agent's Globus application: asked for with its secret, kept in memory, and renewed before
/// they end.
/// </summary>
internal sealed class GlobusTokens(GlobusOptions options, HttpTransport transport, MoverTools tools)
{
    private const string TransferScope = "urn:globus:auth:scope:transfer.api.globus.org:all";

    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly SortedSet<string> _scopes = new(StringComparer.Ordinal) { TransferScope };
    private Task<(string Text, DateTimeOffset Ends)>? _token;

    /// <summary>A token that is good for the scopes asked for so far.</summary>
    /// <exception cref="SwarmException">
    /// Globus gives none; <see cref="ErrorCode.PeerUnreachable"/> if a retry may succeed.
    /// </exception>
    internal async ValueTask<string> GetAsync(CancellationToken cancellationToken)
    {
        Task<(string Text, DateTimeOffset Ends)> token;
        lock (_gate)
        {
            bool isGood = _token is { IsCompleted: false }
                || (_token is { IsCompletedSuccessfully: true } one
                    && tools.Time.GetUtcNow() + s_margin < one.GetAwaiter().GetResult().Ends);
            token = isGood ? _token! : _token = AskAsync(string.Join(' ', _scopes));
        }

        return (await token.WaitAsync(cancellationToken)).Text;
    }

    /// <summary>A token was refused: the next one is a new one.</summary>
    internal void Forget()
    {
        lock (_gate)
        {
            _token = null;
        }
    }

    /// <summary>Asks for more from the next token on; false when all of it was asked for already.</summary>
    internal bool Widen(IEnumerable<string> scopes)
    {
        lock (_gate)
        {
            _token = null;
            return scopes.Where(_scopes.Add).ToArray().Length > 0;
        }
    }

    private async Task<(string Text, DateTimeOffset Ends)> AskAsync(string scopes)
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
        GlobusAnswer answer = await GlobusAnswer.OfAsync(request, transport, tools, CancellationToken.None);
        if (answer.Status is >= 400 and < 500 and not (408 or 429))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"Globus gives no token to client {options.ClientId} (HTTP status {answer.Status}); see that "
                + "movers.globus.clientId and the secret belong together and are not revoked");
        }

        if (answer.Status != 200 || answer.Body.Text("access_token") is not { Length: > 0 } token
            || token.Any(one => one is <= ' ' or > '~'))
        {
            throw new SwarmException(ErrorCode.PeerUnreachable, $"Globus Auth returned no token ({answer.Problem})");
        }

        long seconds = Math.Clamp(answer.Body.Number("expires_in") ?? 0, 0, int.MaxValue);
        return (token, tools.Time.GetUtcNow() + TimeSpan.FromSeconds(seconds));
    }
}
