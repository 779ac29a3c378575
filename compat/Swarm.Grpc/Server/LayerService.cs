using System.Text;
using System.Text.RegularExpressions;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Swarm.Grpc.Server;

/// <summary>
/// The service object that Grpc.AspNetCore calls. It checks the rules, runs the method and sets the status.
/// </summary>
internal sealed partial class LayerService(
    IReadOnlyList<Func<ServerCall, GrpcStatus?>> rules, Action<GrpcStatus>? ended, ILogger logger)
{
    // Stock clients refuse header blocks above 8 KiB.
    private const int MaxEncodedDetailBytes = 4096;

    /// <summary>Handles one call.</summary>
    internal async Task RunAsync(ServerCallContext context, GrpcLimits limits, Func<ServerCall, Task> body)
    {
        using ServerCall call = new(context, limits);
        GrpcStatus status = await AnswerAsync(call, body).ConfigureAwait(false);
        ended?.Invoke(status);
        call.BeginResponse();
        foreach (Metadata.Entry trailer in call.ResponseTrailers.ToOfficial())
        {
            context.ResponseTrailers.Add(trailer);
        }

        context.Status = new Status((StatusCode)status.Code, Truncate(status.Detail));
    }

    [GeneratedRegex(@"^(?:(?<zero>0{1,8})|[0-9]{1,8})[HMSmun]\z")]
    private static partial Regex Timeout();

    // Grpc.AspNetCore runs a call without any deadline if its timeout is malformed or zero.
    private static GrpcStatus? CheckTimeout(ServerCall call) =>
        (string?)call.Http.Request.Headers.GrpcTimeout is not { } text ? null : Timeout().Match(text) switch
        {
            { Success: false } => new GrpcStatus(GrpcStatusCode.Internal, "The grpc-timeout is malformed."),
            var match when match.Groups["zero"].Success => Late,
            _ => null,
        };

    private static GrpcStatus Late => new(GrpcStatusCode.DeadlineExceeded, "The deadline passed on the server.");

    private static string Truncate(string detail)
    {
        int encodedBytes = 0;
        int length = 0;
        foreach (Rune rune in detail.EnumerateRunes())
        {
            encodedBytes += rune.Value is >= ' ' and <= '~' and not '%' ? 1 : 3 * rune.Utf8SequenceLength;
            if (encodedBytes > MaxEncodedDetailBytes)
            {
                break;
            }

            length += rune.Utf16SequenceLength;
        }

        return detail[..length];
    }

    private async Task<GrpcStatus> AnswerAsync(ServerCall call, Func<ServerCall, Task> body)
    {
        try
        {
            foreach (Func<ServerCall, GrpcStatus?> rule in rules.Prepend(CheckTimeout))
            {
                if (rule(call) is { } refusal)
                {
                    return refusal;
                }
            }

            await body(call).ConfigureAwait(false);
            return GrpcStatus.Ok;
        }
        catch (GrpcException chosen)
        {
            foreach ((string name, string value) in chosen.Trailers)
            {
                call.ResponseTrailers.AddReceived(name, value);
            }

            return chosen.Status;
        }
        catch (OperationCanceledException)
        {
            return call.DeadlinePassed ? Late : new GrpcStatus(GrpcStatusCode.Cancelled, "The call was cancelled.");
        }
        catch (Exception unexpected)
        {
            // Whatever a method throws, its client gets a status and no details.
            Log.MethodFailed(logger, unexpected, call.Method);
            return new GrpcStatus(GrpcStatusCode.Internal, "The server failed; its log says why.");
        }
    }
}
