using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Moves objects and prefixes of the configured S3 endpoints: <c>s3://BUCKET/KEY</c>. It uses no type of the AWS SDK,
/// whose assemblies are therefore loaded only by the first transfer.
/// </summary>
internal sealed class S3Mover(
    IReadOnlyList<S3Options> stores, HttpTransport transport, S3Uploads uploads, MoverTools tools) : IDataMover
{
    private const string EndpointForm = "endpoint must have the form https://HOST[:PORT]";

    private static readonly Regex s_form = new(
        @"^(?:(?<identity>[^/:]+@[^/:@]+)/)?(?<bucket>[A-Za-z0-9][A-Za-z0-9._-]{0,254})(?:/(?<key>.*))?$",
        RegexOptions.CultureInvariant);

    /// <inheritdoc/>
    public string Name => "s3";

    /// <inheritdoc/>
    public string Description => "S3 object stores: s3://BUCKET/KEY, at the endpoints of movers.s3";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes => stores.Count > 0 ? ["s3"] : [];

    /// <inheritdoc/>
    public bool CanSend => true;

    private DataOwner Owner { get; init; } = DataOwner.Anonymous;

    /// <inheritdoc/>
    public IDataMover ForOwner(DataOwner owner) => new S3Mover(stores, transport, uploads, tools) { Owner = owner };

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string[] problems = stores.Count == 0
            ? ["it is not configured: add an endpoint and its owners to movers.s3 for s3:// references"]
            : [.. stores.SelectMany(ProblemsOf)];
        return ValueTask.FromResult(new PluginReport(
            problems.Length == 0,
            "built in",
            problems.Length > 0 ? problems
                : [.. stores.Select(store => $"{store.Prefix} at {store.PegasusCredentialsFile ?? store.Endpoint}")]));
    }

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) => TimeSpan.FromMilliseconds(100) + (TimeSpan.FromMilliseconds(20) * files);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, CancellationToken cancellationToken)
    {
        using S3Session session = Open(remote);
        return await new S3Reader(session, tools).ListAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        using S3Session session = Open(move.Remote);
        await EachAsync(move, new S3Reader(session, tools).FetchAsync, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        using S3Session session = Open(move.Remote);
        await EachAsync(move, new S3Writer(session, uploads).SendAsync, cancellationToken);
    }

    private static bool IsEndpoint(string text) => Uri.TryCreate(text, UriKind.Absolute, out Uri? endpoint)
        && endpoint is { Scheme: "http" or "https", UserInfo.Length: 0, Query.Length: 0 };

    private static IEnumerable<string> ProblemsOf(S3Options store)
    {
        string setting = $"movers.s3 for {store.Prefix}:";
        string? problem =
            store.PegasusCredentialsFile is null && !IsEndpoint(store.Endpoint) ? EndpointForm
            : store is { PegasusCredentialsFile: not null }
                and not { Endpoint: "", AccessKeyId: null, AmbientCredentials: false }
                ? "pegasusCredentialsFile replaces endpoint and the keys; remove them"
            : !store.Prefix.StartsWith("s3://", StringComparison.Ordinal) ? "prefix must begin with s3://"
            : store.Owners.Count == 0 ? OwnerList.Required
            : store.PartBytes is < 5L << 20 or > 5L << 30 ? "partBytes must be from 5 MiB to 5 GiB"
            : store is { AmbientCredentials: true, AccessKeyId: not null }
                ? "set either accessKeyId or ambientCredentials"
            : store is { AccessKeyId: null, SecretKeyFile: not null } ? "secretKeyFile needs accessKeyId"
            : store is { RequesterPays: true, AccessKeyId: null, AmbientCredentials: false }
                ? "requesterPays needs accessKeyId or ambientCredentials"
            : null;
        return problem is not null ? [$"{setting} {problem}"]
            : store.AccessKeyId is null ? []
            : SecretFile.ProblemOf(() => SecretFile.Read(store.SecretKeyFile, $"{setting} secretKeyFile"));
    }

    // With a bandwidth limit, files are transferred one at a time, because they share one throttle.
    private Task EachAsync(
        MoveRequest move,
        Func<MoveRequest, RemoteFile, RateThrottle, CancellationToken, ValueTask> transfer,
        CancellationToken cancellationToken)
    {
        RateThrottle throttle = new(move.MaxBytesPerSecond, tools.Time);
        ParallelOptions parallel = new()
        {
            CancellationToken = cancellationToken,
            MaxDegreeOfParallelism = move.MaxBytesPerSecond > 0 ? 1 : 4,
        };
        return Parallel.ForEachAsync(move.Files, parallel, (file, token) => transfer(move, file, throttle, token));
    }

    private S3Session Open(DataRef.Uri remote)
    {
        string place = $"s3://{remote.Rest}";
        Match match = s_form.Match(remote.Rest);
        if (!match.Success || remote.Rest.Split('/', '\\').Any(segment => segment is "." or ".."))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(place)}' must have the form s3://BUCKET/KEY, without '.' or '..' in the key");
        }

        Group identity = match.Groups["identity"];
        S3Options[] matching =
        [
            .. stores.Where(one => one.PegasusCredentialsFile is null != identity.Success)
                .Where(one => one.Prefix == "s3://"
                    || $"{place}/".StartsWith($"{one.Prefix.TrimEnd('/')}/", StringComparison.Ordinal)),
        ];
        S3Options store = matching.Where(one => OwnerList.Includes(one.Owners, Owner)).MaxBy(one => one.Prefix.Length)
            ?? throw new SwarmException(
                ErrorCode.NotAllowed,
                $"'{Printable.Of(place)}': no entry of this agent's movers.s3 covers it for {Owner}; add one"
                + (identity.Success ? " with pegasusCredentialsFile" : "")
                + ", or place the activity on an agent that has one");
        if (ProblemsOf(store).FirstOrDefault() is { } problem)
        {
            throw new SwarmException(ErrorCode.CannotStart, problem);
        }

        string? secret = null;
        if (identity.Success)
        {
            (store, secret) = PegasusCredentials.Read(store, identity.Value);
        }

        if (!ManagedRuntime.IsPresent)
        {
            throw ManagedRuntime.Missing("the AWS SDK");
        }

        (string bucket, string key) = (match.Groups["bucket"].Value, match.Groups["key"].Value);
        return IsEndpoint(store.Endpoint)
            ? new S3Session(store, secret, bucket, key, transport.Proxy(), tools)
            : throw new SwarmException(ErrorCode.CannotStart, $"'{store.PegasusCredentialsFile}': {EndpointForm}");
    }
}
