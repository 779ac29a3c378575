using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Swarm.Model;
using Swarm.Plugins.Movers;

namespace Swarm.Plugins.Webhook;

/// <summary>
/// Posts an event to a host or endpoint that the operator lists. A failure's message enters the log, so it quotes
/// neither the URL of an endpoint nor the answer.
/// </summary>
internal sealed class WebhookPlugin(WebhookOptions options, HttpTransport transport) : IActivityPlugin
{
    /// <inheritdoc/>
    public string Name => WebhookAddress.Plugin;

    /// <inheritdoc/>
    public string Description => "posts an event as JSON to a host or endpoint of the setting 'webhooks'";

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) => ValueTask.FromResult(
        new PluginReport(
            true,
            "built in",
            [
                .. options.Hosts.Select(host => $"host {host}"),
                .. options.Endpoints.SelectMany(one => SecretFile.ProblemOf(() => RequestFor(one.Name).Dispose())
                    .DefaultIfEmpty($"endpoint {one.Name}")),
            ]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
        activity.Arguments is not [var address] ? ["it needs one argument: a URL, or the name of an endpoint"]
        : WebhookAddress.ProblemOf(address) is { } problem ? [problem]
        : Uri.TryCreate(address, UriKind.Absolute, out Uri? url)
            ? options.Hosts.Any(host => Allows(host, url))
                ? []
                : [$"'webhooks.hosts' does not list {url.IdnHost}:{url.Port}; ask an operator to add it"]
        : options.Endpoints.Any(one => one.Name == address) ? []
        : [$"'webhooks.endpoints' has no '{address}'; ask an operator to add it"];

    /// <inheritdoc/>
    public bool NeedsFolder(ActivitySpec activity) => false;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        if (Check(context.Spec) is [var refusal, ..])
        {
            return new PluginOutcome(ErrorCode.PluginRefused, refusal);
        }

        using CancellationTokenSource limit = new(options.Timeout, context.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using HttpRequestMessage request = RequestFor(context.Spec.Arguments[0]);
            Describe(context, request);
            using HttpResponseMessage answer =
                await transport.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            return OutcomeOf(answer.StatusCode);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new PluginOutcome(
                ErrorCode.TimedOut, $"the webhook did not answer within {options.Timeout.TotalSeconds} s");
        }
        catch (HttpRequestException failure)
        {
            return new PluginOutcome(ErrorCode.PluginFailed, $"the webhook is unreachable: {failure.HttpRequestError}");
        }
        catch (SwarmException unusable)
        {
            return new PluginOutcome(unusable.Code, unusable.Message);
        }
    }

    /// <summary>An entry of <see cref="WebhookOptions.Hosts"/> as an HTTPS URL; null if it is malformed.</summary>
    internal static Uri? ParseHost(string host) =>
        !host.Any("/@?#* ".Contains) && Uri.TryCreate($"https://{host}", UriKind.Absolute, out Uri? url)
            ? url
            : null;

    private static bool Allows(string host, Uri url) =>
        ParseHost(host) is { } listed && listed.IdnHost == url.IdnHost && listed.Port == url.Port
        && (url.Scheme == Uri.UriSchemeHttps || host.EndsWith($":{url.Port}", StringComparison.Ordinal));

    private static void Describe(ActivityContext context, HttpRequestMessage request)
    {
        IReadOnlyDictionary<string, string> hook =
            context.Spec.Hook is null ? new Dictionary<string, string>() : context.Spec.Environment;
        string id = hook.GetValueOrDefault(ActivityHook.IdVariable, $"{context.Id.Campaign}-{context.Id.Index}");
        string what = hook.GetValueOrDefault(ActivityHook.EventVariable, "reached");
        string name = hook.GetValueOrDefault(ActivityHook.CampaignVariable, "");
        string activity = hook.GetValueOrDefault(ActivityHook.ActivityVariable, context.Spec.Name);
        string error = context.Spec.Environment.GetValueOrDefault(WebhookAddress.ErrorVariable, "");
        string file = context.Spec.Environment.GetValueOrDefault(WebhookAddress.FileVariable, "");
        string text = $"Campaign {$"{name} {context.Id.Campaign}".Trim()}{(file.Length > 0 ? $" for {file}" : "")}: "
            + $"{what} {activity}".Trim() + (error.Length > 0 ? $": {error}" : "");
        JsonObject body = new()
        {
            ["id"] = id,
            ["event"] = what,
            ["campaign"] = context.Id.Campaign.Text,
            ["campaignName"] = name,
            ["activity"] = activity,
            ["error"] = error,
            ["trigger"] = context.Spec.Environment.GetValueOrDefault(WebhookAddress.TriggerVariable, ""),
            ["file"] = file,

            // Chat services show this field, and read the three entities.
            ["text"] = text.Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;"),
        };
        request.Headers.Add("Idempotency-Key", id);
        request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
    }

    private static PluginOutcome OutcomeOf(HttpStatusCode status) => (int)status switch
    {
        >= 200 and < 300 => PluginOutcome.Done,
        >= 300 and < 400 => new PluginOutcome(
            ErrorCode.BadReference,
            $"the webhook answered {(int)status}, and redirects are not followed; use its new URL"),
        408 or 429 or >= 500 => new PluginOutcome(ErrorCode.PluginFailed, $"the webhook answered {(int)status}"),
        _ => new PluginOutcome(ErrorCode.BadReference, $"the webhook answered {(int)status}; check its URL and token"),
    };

    private HttpRequestMessage RequestFor(string address)
    {
        if (options.Endpoints.FirstOrDefault(one => one.Name == address) is not { } endpoint)
        {
            return new HttpRequestMessage(HttpMethod.Post, address);
        }

        string setting = $"webhooks.endpoints '{address}':";
        if (!Uri.TryCreate(SecretFile.Read(endpoint.UrlFile, $"{setting} urlFile"), UriKind.Absolute, out Uri? url)
            || url.Scheme is not ("http" or "https"))
        {
            throw new SwarmException(ErrorCode.CannotStart, $"{setting} urlFile must hold an HTTP or HTTPS URL");
        }

        AuthenticationHeaderValue? token = endpoint.TokenFile is null
            ? null
            : new("Bearer", SecretFile.Read(endpoint.TokenFile, $"{setting} tokenFile"));
        return new HttpRequestMessage(HttpMethod.Post, url) { Headers = { Authorization = token } };
    }
}
