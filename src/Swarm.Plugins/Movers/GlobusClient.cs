using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Polly;
using Polly.Retry;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Calls the Globus Transfer API. It renews expired tokens, requests missing consents and retries transient failures;
/// every call made through it is idempotent.
/// </summary>
internal sealed class GlobusClient(GlobusOptions options, HttpTransport transport, MoverTools tools)
{
    private const int MaxTries = 6;

    private static readonly TimeSpan s_firstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMinutes(2);

    private static readonly string[] s_outages =
        ["connect_failed", "ConnectFailed", "connection", "connected", "paused", "timeout", "quota", "too_busy"];

    private readonly GlobusTokenCache _tokens = new(options, transport, tools);

    /// <summary>Makes a call and returns the response document.</summary>
    /// <exception cref="SwarmException">The call is rejected, or all retries failed.</exception>
    internal async Task<JsonNode> CallAsync(
        HttpMethod method, string path, JsonObject? body, CancellationToken cancellationToken)
    {
        int renewals = 0;
        int pauses = 0;
        HashSet<string> requested = new(StringComparer.Ordinal);
        ResiliencePipeline<Reply> pipeline = new ResiliencePipelineBuilder<Reply> { TimeProvider = tools.Time }
            .AddRetry(new RetryStrategyOptions<Reply>
            {
                MaxRetryAttempts = MaxTries - 1,
                ShouldHandle = attempt => new(attempt.Outcome.Result is { Body: null }),
                DelayGenerator = attempt => new(
                    attempt.Outcome.Result is { IsBusy: true } busy
                        ? busy.Pause ?? s_firstPause * (1 << pauses++) : TimeSpan.Zero),
            })
            .Build();
        Reply reply = await pipeline.ExecuteAsync(
            async token => Classify(await TryAsync(method, path, body, token), requested, ref renewals),
            cancellationToken);
        return reply.Body ?? throw new SwarmException(
            ErrorCode.PeerUnreachable, $"Globus did not respond after {MaxTries} tries: {reply.Problem}")
        {
            Outage = reply.Outage,
        };
    }

    /// <summary>The outage of a collection that an error's text shows; null for none.</summary>
    internal static Outage? OutageIn(string error) =>
        s_outages.Any(word => error.Contains(word, StringComparison.OrdinalIgnoreCase)) ? Outage.BusyServer : null;

    // A reply without a body is retried: at once with a new token, or after a pause when the service is busy.
    private Reply Classify(GlobusResponse answer, HashSet<string> requested, ref int renewals)
    {
        if (answer is { Status: >= 200 and < 300, Body: { } document })
        {
            return new Reply(document, answer.Problem);
        }

        if (answer.Status == 401 && renewals++ == 0)
        {
            _tokens.Invalidate();
            return new Reply(null, answer.Problem);
        }

        JsonArray? scopes = answer.Body?["required_scopes"] as JsonArray
            ?? (answer.Body?["authorization_parameters"] as JsonObject)?["required_scopes"] as JsonArray;
        if (scopes is { Count: > 0 })
        {
            RequestScopes(scopes, requested, answer.Problem);
            return new Reply(null, answer.Problem);
        }

        // An ExternalError comes with status 502, but it is the collection's own answer.
        bool isTransient = answer.Body is null || (answer.Status is 408 or 429 or >= 500
            && answer.Body.Text("code")?.StartsWith("ExternalError", StringComparison.Ordinal) != true);
        TimeSpan? pause = answer.RetryAfter is { } after
            ? TimeSpan.FromTicks(Math.Clamp(after.Ticks, s_firstPause.Ticks, s_longestPause.Ticks)) : null;
        return isTransient
            ? new Reply(null, answer.Problem, IsBusy: true, pause, HttpRequester.OutageOf(answer.Status))
            : throw Refused(answer);
    }

    // A scope that the application cannot obtain by itself needs an administrator's consent. Each call keeps its own
    // record, because a concurrent one may have requested the scope after this one took its token.
    private void RequestScopes(JsonArray scopes, HashSet<string> requested, string problem)
    {
        string[] wanted = [.. scopes.Select(scope => scope?.ToString() ?? "")];
        if (requested.IsSupersetOf(wanted))
        {
            throw Denied(
                $"Globus requires a consent that this agent cannot give ({problem}): let an administrator of the "
                + $"collection allow {options.ClientId}@clients.auth.globus.org there, for {string.Join(' ', wanted)}"
                + ", or use a guest collection that is shared with that identity");
        }

        requested.UnionWith(wanted);
        _tokens.AddScopes(wanted);
    }

    private static SwarmException Denied(string message) =>
        new(ErrorCode.NotAllowed, message) { Facts = StatusFacts.Of(StatusCause.AccessDenied) };

    private static SwarmException Refused(GlobusResponse answer) => answer.Status switch
    {
        404 => new SwarmException(ErrorCode.InputMissing, $"Globus cannot find the path ({answer.Problem})"),
        401 => new SwarmException(
            ErrorCode.PeerRefused, $"Globus rejects this agent's tokens ({answer.Problem}); see movers.globus"),
        403 => Denied($"Globus denies access ({answer.Problem}); ask the collection's owner for permission"),
        409 when answer.Body.Text("code") == "Conflict" => new SwarmException(
            ErrorCode.TransferFailed,
            $"Globus still works on another task with these paths ({answer.Problem}); wait for it, or cancel it there")
        {
            Outage = Outage.BusyServer,
        },
        _ when answer.Body.Text("code") == "ExternalError.DirListingFailed.SizeLimit" => new SwarmException(
            ErrorCode.BadReference,
            $"a folder is too large for Globus to list ({answer.Problem}); name its files, or pack it"),
        _ => new SwarmException(ErrorCode.TransferFailed, $"Globus refuses the request ({answer.Problem})")
        {
            Outage = OutageIn(answer.Problem),
        },
    };

    private async Task<GlobusResponse> TryAsync(
        HttpMethod method, string path, JsonObject? body, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(method, $"{options.TransferUrl}/{path}");
        try
        {
            request.Headers.Authorization =
                new AuthenticationHeaderValue("Bearer", await _tokens.GetAsync(cancellationToken));
        }
        catch (SwarmException unreachable) when (unreachable.Code == ErrorCode.PeerUnreachable)
        {
            return new GlobusResponse(unreachable.Outage is null ? 0 : 503, null, unreachable.Message);
        }

        if (body is not null)
        {
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        }

        return await GlobusResponse.OfAsync(request, transport, tools, cancellationToken);
    }

    private sealed record Reply(
        JsonNode? Body, string Problem, bool IsBusy = false, TimeSpan? Pause = null, Outage? Outage = null);
}
