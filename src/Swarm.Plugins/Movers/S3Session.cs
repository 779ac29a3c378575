using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>A client for one <c>s3://</c> reference. It limits each call and translates the SDK's failures.</summary>
internal sealed class S3Session(
    S3Options store, string? secret, string bucket, string key, IWebProxy? proxy, MoverTools tools) : IDisposable
{
    /// <summary>The configuration entry that applies.</summary>
    internal S3Options Store => store;

    /// <summary>The SDK's client.</summary>
    internal AmazonS3Client Client { get; } = Connect(store, secret, proxy);

    /// <summary>The bucket.</summary>
    internal string Bucket => bucket;

    /// <summary>The key or prefix, as the reference has it.</summary>
    internal string Key => key;

    /// <summary>Who pays for a request; null for the bucket's owner.</summary>
    internal RequestPayer? Payer => store.RequesterPays ? RequestPayer.Requester : null;

    /// <summary>How long a call may make no progress.</summary>
    internal TimeSpan StallTimeout => tools.StallTimeout;

    /// <summary>The key of a file of the reference.</summary>
    internal string KeyOf(string path) => path.Length == 0 ? key : RefPath.Join(key.TrimEnd('/'), path);

    /// <summary>A failure that names the reference.</summary>
    internal SwarmException Failure(ErrorCode code, string why, Exception? cause = null, Outage? outage = null) =>
        new(code, $"'{Printable.Of($"s3://{bucket}/{key}")}' at {store.Endpoint}: {why}", cause)
        {
            Outage = outage,
            Facts = HttpRequester.FactsOf(code),
        };

    /// <summary>Makes a call within the stall timeout.</summary>
    internal Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        CallAsync(StallTimeout, (_, token) => call(token), cancellationToken);

    /// <summary>Makes a call that gets an action with which it restarts its time limit.</summary>
    /// <exception cref="SwarmException">It failed or stalled.</exception>
    internal async Task<T> CallAsync<T>(
        TimeSpan limit, Func<Action, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(limit, tools.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await call(Extend, either.Token).WaitAsync(either.Token);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw late.IsCancellationRequested
                ? Failure(
                    ErrorCode.TransferFailed, $"no progress for {limit.TotalSeconds} s", null, Outage.SilentServer)
                : Translate(failure);
        }

        void Extend()
        {
            try
            {
                late.CancelAfter(limit);
            }
            catch (ObjectDisposedException)
            {
                // The SDK reported progress after the call had ended.
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Client.Dispose();

    private static AmazonS3Client Connect(S3Options store, string? secret, IWebProxy? proxy)
    {
        // With an explicit endpoint, region and mode the SDK looks none of them up. Many servers other than AWS
        // reject its newer checksums.
        AmazonS3Config config = new()
        {
            ServiceURL = store.Endpoint,
            AuthenticationRegion = store.Region,
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            ForcePathStyle = store.PathStyle,
            AllowAutoRedirect = false,
            MaxErrorRetry = 2,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (proxy is not null)
        {
            config.SetWebProxy(proxy);
        }

        if (store.AccessKeyId is not { } id)
        {
            return store.AmbientCredentials ? new(config) : new(new AnonymousAWSCredentials(), config);
        }

        AWSCredentials credentials = store.SessionTokenFile is not null
            ? new S3SessionCredentials(store, secret)
            : new BasicAWSCredentials(id, secret ?? SecretFile.Read(store.SecretKeyFile, "movers.s3: secretKeyFile"));
        return new(credentials, config);
    }

    private SwarmException Translate(Exception failure)
    {
        AmazonServiceException? service = failure as AmazonServiceException;
        if (service?.ErrorCode == "ExpiredToken")
        {
            return Failure(
                ErrorCode.TransferFailed, "the session token has expired; renew it", failure, Outage.BusyServer);
        }

        (ErrorCode code, string why) = (int?)service?.StatusCode switch
        {
            404 when service!.ErrorCode != "NoSuchUpload" => (ErrorCode.InputMissing, "no such bucket or object"),
            403 when service!.ErrorCode == "InvalidObjectState" =>
                (ErrorCode.BadReference, "an object is archived; restore it first"),
            401 or 403 => (ErrorCode.NotAllowed,
                "access is denied; check the key in movers.s3, its permissions, and whether it needs requesterPays"),

            // The answer to HEAD has no body that would name the error.
            400 when service!.ErrorCode is null or "BadRequest" or "AuthorizationHeaderMalformed" => (
                ErrorCode.BadReference,
                $"the request is rejected; check the region '{store.Region}' and any session token in movers.s3"),
            301 or 307 => (ErrorCode.BadReference, "the bucket is elsewhere; check endpoint and region in movers.s3"),
            412 or 416 => (ErrorCode.TransferFailed, "the object changed during the transfer"),
            _ when failure is HttpRequestException
            {
                HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError,
            } => (ErrorCode.PeerUnreachable, "the endpoint is unreachable"),
            _ => (ErrorCode.TransferFailed, "the request failed"),
        };
        Outage? outage = HttpRequester.OutageOf((int?)service?.StatusCode ?? 0) ?? HttpRequester.OutageOf(failure);
        return Failure(code, $"{why} ({Printable.Of(failure.Message, 200)})", failure, outage);
    }
}
