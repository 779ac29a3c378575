using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Core.Messages;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>Classifies JetStream errors.</summary>
/// <remarks>
/// The codes are stable: 10077 is a failed store write, 10023 and 10047 are insufficient server resources, and 10054 is
/// the size limit that <see cref="DiskSpaceGuard"/> uses to block writes to a stream.
/// </remarks>
internal static class BrokerErrors
{
    /// <summary>The stream does not exist.</summary>
    internal const int StreamNotFound = 10059;

    /// <summary>A stream of that name exists with other settings.</summary>
    internal const int StreamNameExists = 10058;

    /// <summary>The stream has no such message.</summary>
    internal const int MessageNotFound = 10037;

    /// <summary>What to do if a log that the agents replicate does not answer.</summary>
    internal const string MajorityRemedy = "the log needs a majority of its replicas: start those that are down, and "
        + "check that no firewall separates this host from those that run; see 'swarm pool recover --help' if they "
        + "are gone for good";

    private const int NotEnabledForAccount = 10039;
    private const int StoreFailed = 10077;
    private const int NoResources = 10023;
    private const int NoStorage = 10047;
    private const int ClosedByGuard = 10054;
    private const int NotReady = 10008;
    private const int NotEnabled = 10076;
    private const int DuplicateInProcess = 10158;
    private const int TooManyRequests = 10167;
    private const int Unavailable = 503;

    /// <summary>The outcome of an append that was not acknowledged.</summary>
    internal static AppendOutcome OutcomeOf(Exception error) => error switch
    {
        NatsJSApiException refused when IsTransient(refused) => new AppendOutcome.Unknown(refused.Message),
        NatsJSApiException refused => new AppendOutcome.Refused(CodeOf(refused), Describe(refused)),
        NatsPayloadTooLargeException large => new AppendOutcome.Refused(
            ErrorCode.CampaignTooLarge,
            $"the entry is too large for the broker ({large.Message}): raise its max_payload to 1 MiB or more"),
        _ => new AppendOutcome.Unknown(error.Message),
    };

    /// <summary>Converts a failure to a user-facing exception.</summary>
    internal static SwarmException Explain(string what, Exception error) => error switch
    {
        NatsJSApiException refused when !IsTransient(refused) =>
            new SwarmException(CodeOf(refused), $"{what}: {Describe(refused)}", refused),
        ConfigEchoException echo =>
            new SwarmException(ErrorCode.BrokerRefused, $"{what}: {echo.Message}", echo),
        _ => new SwarmException(
            ErrorCode.BrokerUnavailable, $"{what}: the broker does not answer ({error.Message}); try again", error),
    };

    /// <summary>Whether a retry may help: the broker is unreachable, starting or overloaded.</summary>
    internal static bool IsTransient(Exception error) => error switch
    {
        NatsJSApiException refused =>
            refused.Error.ErrCode is NotReady or NotEnabled or DuplicateInProcess or TooManyRequests,
        NatsJSApiNoResponseException or NatsJSPublishNoResponseException => true,
        NatsJSException => false,
        NatsException => true,
        _ => false,
    };

    /// <summary>
    /// Waits for a request. A failure after which it can be repeated has <see cref="ErrorCode.BrokerUnavailable"/>.
    /// </summary>
    /// <exception cref="SwarmException">It failed.</exception>
    internal static async Task<T> ExplainAsync<T>(string what, Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (NatsException e)
        {
            throw IsOutage(e)
                ? new SwarmException(ErrorCode.BrokerUnavailable, $"{what} ({e.Message}): try again soon", e)
                : Explain(what, e);
        }
    }

    /// <summary>Whether a reader should wait and retry: a transient error or any "service unavailable".</summary>
    internal static bool IsOutage(Exception? error) =>
        error is NatsJSApiException { Error.Code: Unavailable } || (error is not null && IsTransient(error));

    /// <summary>
    /// Whether a request was not carried out because the server is reloading its configuration. For that moment it has
    /// no responders, or no JetStream for the account.
    /// </summary>
    internal static bool IsReloading(Exception? error) =>
        error is NatsNoRespondersException or NatsJSApiException { Error.ErrCode: NotEnabledForAccount };

    private static ErrorCode CodeOf(NatsJSApiException refused) =>
        IsFull(refused.Error) ? ErrorCode.PoolFull : ErrorCode.BrokerRefused;

    private static string Describe(NatsJSApiException refused) =>
        refused.Error.ErrCode == ClosedByGuard
            ? "the pool is full: the broker's disk is nearly full, or the log is being copied to its replicas; writes "
                + "resume once space is freed or the copy is complete"
            : IsFull(refused.Error)
            ? $"the pool is full ({refused.Error.Description}): free space on the broker's disk or raise pool.maxBytes"
            : $"JetStream refused: {refused.Error.Description} "
                + $"(code {refused.Error.Code}, error {refused.Error.ErrCode})";

    private static bool IsFull(ApiError error) => error.ErrCode switch
    {
        StoreFailed or NoStorage or ClosedByGuard => true,
        NoResources => error.Code == Unavailable,
        _ => false,
    };
}
