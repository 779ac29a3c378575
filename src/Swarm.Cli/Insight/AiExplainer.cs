using System.ClientModel;
using System.ClientModel.Primitives;
using System.Globalization;
using Microsoft.Extensions.AI;
using OpenAI;
using Swarm.Analysis.Ai;
using Swarm.Model;

namespace Swarm.Cli.Insight;

/// <summary>Asks a language model to explain an analysis. Its answer is only displayed, never acted on.</summary>
internal static class AiExplainer
{
    private const int MaxResponseBytes = 1 << 20;
    private const int MaxAnswerLength = 8000;

    /// <summary>Sends the prompt as the only message, in one request.</summary>
    /// <returns>The answer as plain text, or why there is none.</returns>
    internal static async Task<(string? Answer, string? Problem)> AskAsync(
        AiSettings settings, string prompt, TimeProvider time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(settings.Timeout, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using HttpClient http = new(new BoundedHandler(settings)) { Timeout = Timeout.InfiniteTimeSpan };
        try
        {
            OpenAIClientOptions options = new()
            {
                Endpoint = settings.Endpoint,
                Transport = new HttpClientPipelineTransport(http),
                RetryPolicy = new ClientRetryPolicy(maxRetries: 0),
                NetworkTimeout = Timeout.InfiniteTimeSpan,
            };
            using IChatClient chat = new OpenAIClient(new ApiKeyCredential(settings.Key ?? "none"), options)
                .GetChatClient(settings.Model).AsIChatClient();
            ChatResponse response = await chat.GetResponseAsync(prompt, cancellationToken: either.Token);
            return PlainText(response.Text) is { Length: > 0 } answer ? (answer, null) : (null, "the answer is empty");
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // The client throws many types of exception for a response that is not what it expects.
            string problem = failure switch
            {
                _ when limit.IsCancellationRequested => string.Create(
                    CultureInfo.InvariantCulture, $"no answer within {settings.Timeout.TotalSeconds} s"),
                ClientResultException or HttpRequestException or IOException => failure.Message,
                _ => "the response is not a chat completion",
            };
            problem = string.Join(' ', problem.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
            return (null, new Redactor([], [], [settings.Key ?? ""]).Redact(Printable.Of(
                settings.Key is null ? problem : problem.Replace(settings.Key, "<secret>", StringComparison.Ordinal),
                300)));
        }
    }

    /// <summary>Drops control and formatting characters, such as escape and bidirectional overrides.</summary>
    internal static string PlainText(string text)
    {
        string plain = string.Concat(text.Replace('\t', ' ').EnumerateRunes().Where(rune => rune.Value == '\n'
            || System.Text.Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator)).Take(MaxAnswerLength));
        return plain.Trim();
    }

    /// <summary>Keeps the request at the configured endpoint, and bounds the response.</summary>
    private sealed class BoundedHandler(AiSettings settings) : DelegatingHandler(
        new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !settings.Endpoint.IsLoopback })
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // The client requires a key, also for a server that does not.
            if (settings.Key is null)
            {
                request.Headers.Authorization = null;
            }

            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            await response.Content.LoadIntoBufferAsync(MaxResponseBytes, cancellationToken);
            return response;
        }
    }
}
