using System.Net;
using System.Net.Http.Headers;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Downloads files over HTTP. A broken transfer resumes with a range request if the file is unchanged. The agent
/// verifies any digest that the server reports.
/// </summary>
internal sealed class HttpMover(HttpOptions options, HttpTransport transport, HttpBackoff backoff, MoverTools tools)
    : IDataMover
{
    private const int ChunkSizeBytes = 256 * 1024;

    /// <inheritdoc/>
    public string Name => "http";

    /// <inheritdoc/>
    public string Description => "fetches https:// and http:// files";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes { get; } = ["https", "http"];

    /// <inheritdoc/>
    public bool CanSend => false;

    private IReadOnlyList<HttpCredentialOptions> Credentials { get; init; } = [];

    private HttpRequester Calls => field ??= new(transport, backoff, Credentials, tools);

    /// <inheritdoc/>
    public IDataMover ForOwner(DataOwner owner) =>
        options.Credentials.Where(one => OwnerList.Includes(one.Owners, owner)).ToArray() is { Length: > 0 } own
            ? new HttpMover(options, transport, backoff, tools) { Credentials = own }
            : this;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string[] problems =
        [
            .. SecretFile.ProblemOf(() => transport.Proxy()),
            .. options.Credentials.SelectMany(HttpCredentials.ProblemsOf),
        ];
        return ValueTask.FromResult(new PluginReport(
            problems.Length == 0, "built in", problems.Length > 0 ? problems : [transport.Describe()]));
    }

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) => TimeSpan.FromMilliseconds(100) * files;

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, CancellationToken cancellationToken)
    {
        using HttpResponseMessage head =
            await Calls.RequestAsync(remote, HttpMethod.Head, RequestDigest, cancellationToken);
        if (head.StatusCode is HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented)
        {
            return [new RemoteFile("", -1)];
        }

        if (head.IsSuccessStatusCode)
        {
            return [FileOf(head)];
        }

        // A URL that is signed for GET refuses HEAD, so only GET tells whether the file can be read.
        using HttpResponseMessage probe = await Calls.RequestAsync(
            remote,
            HttpMethod.Get,
            request =>
            {
                RequestDigest(request);
                request.Headers.Range = new RangeHeaderValue(0, 0);
            },
            cancellationToken);
        if (probe.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return [new RemoteFile("", -1)];
        }

        HttpRequester.RequireSuccess(probe, remote);
        return [FileOf(probe)];
    }

    /// <inheritdoc/>
    public async ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        RemoteFile file = move.Files[0];
        await using FileStream local = new(move.LocalPath, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read);
        if (file.Version.Length == 0)
        {
            local.SetLength(0);
        }

        if (local.Length > 0 && local.Length == file.SizeBytes)
        {
            return;
        }

        using HttpResponseMessage response = await Calls.RequestAsync(
            move.Remote, HttpMethod.Get, request => RequestRemainder(request, local.Length, file.Version),
            cancellationToken);
        if (response.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            local.SetLength(0);
            throw HttpRequester.TransientFailure(move.Remote, "the remote file has shrunk; it will be fetched again");
        }

        HttpRequester.RequireSuccess(response, move.Remote);
        bool isResumed = response.StatusCode == HttpStatusCode.PartialContent
            && response.Content.Headers.ContentRange?.From == local.Length;
        local.SetLength(isResumed ? local.Length : 0);
        if (!isResumed && response.StatusCode is not (HttpStatusCode.OK or HttpStatusCode.NonAuthoritativeInformation))
        {
            throw HttpRequester.TransientFailure(
                move.Remote, $"the response does not contain the file (HTTP status {(int)response.StatusCode})");
        }

        local.Position = local.Length;
        await CopyBodyAsync(move, response, local, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
        throw new SwarmException(ErrorCode.BadReference, $"'{move.Remote.Redacted}': HTTP supports downloads only");

    private static void RequestDigest(HttpRequestMessage request) =>
        request.Headers.Add("Want-Repr-Digest", "sha-256=9");

    // Some servers answer HEAD with a length of 0 for content that they generate.
    private static RemoteFile FileOf(HttpResponseMessage response)
    {
        long? length = response.StatusCode == HttpStatusCode.PartialContent
            ? response.Content.Headers.ContentRange?.Length : response.Content.Headers.ContentLength;
        return new RemoteFile("", length is > 0 ? length.Value : -1)
        {
            Version = VersionOf(response),
            Digest = HttpDigest.Of(response),
        };
    }

    // A file that was modified in the second of the answer can change again without a new Last-Modified.
    private static string VersionOf(HttpResponseMessage response) =>
        response.Headers.ETag is { IsWeak: false } tag ? tag.Tag
        : response.Content.Headers.LastModified is { } modified && modified != response.Headers.Date
            ? modified.ToString("R") : "";

    private static void RequestRemainder(HttpRequestMessage request, long haveBytes, string version)
    {
        if (haveBytes > 0)
        {
            request.Headers.Range = new RangeHeaderValue(haveBytes, null);
            request.Headers.TryAddWithoutValidation("If-Range", version);
        }
    }

    private async ValueTask CopyBodyAsync(
        MoveRequest move, HttpResponseMessage response, FileStream local, CancellationToken cancellationToken)
    {
        byte[] chunk = new byte[ChunkSizeBytes];
        RateThrottle throttle = new(move.MaxBytesPerSecond, tools.Time);
        await using Stream content = await Calls.WithStallTimeoutAsync(
            move.Remote, token => response.Content.ReadAsStreamAsync(token), cancellationToken);
        int count;
        while ((count = await Calls.WithStallTimeoutAsync(
            move.Remote, token => content.ReadAsync(chunk, token).AsTask(), cancellationToken)) > 0)
        {
            if (move.Files[0].SizeBytes is >= 0 and var size && local.Position + count > size)
            {
                local.SetLength(0);
                throw HttpRequester.TransientFailure(
                    move.Remote, $"the server sends more than the {size} bytes that it announced");
            }

            await local.WriteAsync(chunk.AsMemory(0, count), cancellationToken);
            move.Moved(count);
            await throttle.WaitAsync(count, cancellationToken);
        }
    }
}
