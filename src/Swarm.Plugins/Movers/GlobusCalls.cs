using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Polly;
using Polly.Retry;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Calls Globus' Transfer API. Renews a token that ended, asks for consents that are missing, and repeats what may go
/// better another time; every call here may be repeated.
/// </summary>
internal sealed class GlobusCalls(GlobusOptions options, MoverTools tools)
{
    private const int MaxTries = 6;

    private static readonly TimeSpan s_firstPause = TimeSpan.FromSeconds(1);
    private static readonly HttpClient s_http = new() { Timeout = TimeSpan.FromSeconds(60) };

    private readonly GlobusTokens _tokens = new(options, tools);

    /// <summary>Calls, and gives the document that comes back.</summary>
    /// <exception cref="SwarmException">It is refused, or does not answer however often it is asked.</exception>
    internal async Task<JsonNode> CallAsync(
        HttpMethod method, string path, JsonObject? body, CancellationToken cancellationToken)
    {
        int tries = 0;
        int pauses = 0;
        ResiliencePipeline<Reply> pipeline = new ResiliencePipelineBuilder<Reply> { TimeProvider = tools.Time }
            .AddRetry(new RetryStrategyOptions<Reply>
            {
                MaxRetryAttempts = MaxTries - 1,
                ShouldHandle = attempt => new(attempt.Outcome.Result is { Body: null }),
                DelayGenerator = attempt => new(
                    attempt.Outcome.Result is { IsBusy: true } ? s_firstPause * (1 << pauses++) : TimeSpan.Zero),
            })
            .Build();
        Reply reply = await pipeline.ExecuteAsync(
            async token => Classify(await TryAsync(method, path, body, token), isFirst: tries++ == 0),
            cancellationToken);
        return reply.Body ?? throw new SwarmException(
            ErrorCode.PeerUnreachable, $"Globus does not answer, asked {MaxTries} times: {reply.Problem}");
    }

    // A reply without a body is retried: at once with a new token, or after a pause when the service is busy.
    private Reply Classify((HttpStatusCode Status, JsonNode Body) response, bool isFirst)
    {
        (HttpStatusCode status, JsonNode told) = response;
        string problem = $"{(string?)told["code"]}: {Printable.Of((string?)told["message"], 200)}";
        if ((int)status is >= 200 and < 300)
        {
            return new Reply(told, problem);
        }

        if (status == HttpStatusCode.Unauthorized && isFirst)
        {
            _tokens.Forget();
            return new Reply(null, problem);
        }

        if (told["required_scopes"] is JsonArray scopes)
        {
            Widen(scopes, problem);
            return new Reply(null, problem);
        }

        return (int)status is 0 or 429 or 502 or 503 or 504
            ? new Reply(null, problem, IsBusy: true)
            : throw Refused(status, problem);
    }

    // What this application may not have by itself, a person must give it.
    private void Widen(JsonArray scopes, string said)
    {
        string[] wanted = [.. scopes.Select(scope => (string?)scope ?? "")];
        if (!_tokens.Widen(wanted))
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                $"Globus wants a consent that this agent cannot give ({said}): let an administrator of the collection "
                + $"allow {options.ClientId}@clients.auth.globus.org there, for {string.Join(' ', wanted)}");
        }
    }

    private static SwarmException Refused(HttpStatusCode status, string said) => status switch
    {
        HttpStatusCode.NotFound => new SwarmException(ErrorCode.InputMissing, $"Globus finds nothing there ({said})"),
        HttpStatusCode.Unauthorized => new SwarmException(
            ErrorCode.PeerRefused, $"Globus takes none of this agent's tokens ({said}); see movers.globus"),
        HttpStatusCode.Forbidden => new SwarmException(
            ErrorCode.NotAllowed, $"Globus does not allow it ({said}); ask the collection's owner for permission"),
        _ => new SwarmException(ErrorCode.TransferFailed, $"Globus refuses with HTTP status {(int)status} ({said})"),
    };

    private async Task<(HttpStatusCode Status, JsonNode Told)> TryAsync(
        HttpMethod method, string path, JsonObject? body, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(method, $"{options.TransferUrl}/{path}");
        request.Headers.Authorization =
            new AuthenticationHeaderValue("Bearer", await _tokens.GetAsync(cancellationToken));
        if (body is not null)
        {
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        }

        try
        {
            using HttpResponseMessage answer = await s_http.SendAsync(request, cancellationToken);
            string text = await answer.Content.ReadAsStringAsync(cancellationToken);
            return (answer.StatusCode, JsonNode.Parse(text) ?? new JsonObject());
        }
        catch (JsonException)
        {
            return (HttpStatusCode.BadGateway, Says("it does not answer in JSON"));
        }
        catch (HttpRequestException away)
        {
            return (default, Says(away.Message));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (default, Says("no answer in a minute"));
        }
    }

    private static JsonObject Says(string message) => new() { ["code"] = "NoAnswer", ["message"] = message };

    private sealed record Reply(JsonNode? Body, string Problem, bool IsBusy = false);
}
