using System.Text.Json.Nodes;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>The result of one request to Globus Auth or Transfer.</summary>
/// <param name="Status">The HTTP status; 0 if no answer came.</param>
/// <param name="Body">The document; null if the body is not a JSON object.</param>
/// <param name="Problem">The description for an error message.</param>
internal sealed record GlobusResponse(int Status, JsonObject? Body, string Problem)
{
    /// <summary>The wait that the service asks for.</summary>
    internal TimeSpan? RetryAfter { get; private init; }

    /// <summary>Sends a request and reads the answer, within twice the stall timeout.</summary>
    internal static async Task<GlobusResponse> OfAsync(
        HttpRequestMessage request, HttpTransport transport, MoverTools tools, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(2 * tools.StallTimeout, tools.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            using HttpResponseMessage answer = await transport.Client.SendAsync(request, either.Token);
            JsonObject? body = GlobusJson.Parse(await answer.Content.ReadAsByteArrayAsync(either.Token));
            string detail = body is null ? "not a JSON object"
                : Printable.Of($"{body.Text("code") ?? body.Text("error")}: {body.Text("message")}", 240);
            return new GlobusResponse((int)answer.StatusCode, body, $"HTTP status {(int)answer.StatusCode}, {detail}")
            {
                RetryAfter = HttpTransport.RetryAfter(answer, tools.Time),
            };
        }
        catch (Exception unreachable) when (unreachable is HttpRequestException or IOException)
        {
            return new GlobusResponse(0, null, Printable.Of(unreachable.Message));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new GlobusResponse(0, null, $"no answer in {2 * tools.StallTimeout.TotalSeconds} s");
        }
    }
}
