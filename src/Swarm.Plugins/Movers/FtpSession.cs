using System.Globalization;
using System.Net.Sockets;
using System.Text;
using FluentFTP;
using FluentFTP.Exceptions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>A connection for one operation on an <c>ftp://</c> file, with time limits and translated errors.</summary>
internal sealed class FtpSession : IAsyncDisposable
{
    private const int ChunkSizeBytes = 256 * 1024;

    private static readonly string[] s_limitWords = ["maximum", "too many", "try again", "connection limit"];

    private readonly DataRef.Uri _remote;
    private readonly MoverTools _tools;
    private readonly string _path;
    private readonly AsyncFtpClient _client;

    /// <exception cref="SwarmException">The reference is not the URL of a file, or has a login.</exception>
    internal FtpSession(DataRef.Uri remote, MoverTools tools)
    {
        (_remote, _tools) = (remote, tools);
        string[] parts = remote.Rest.Split('/', 2);
        _path = Uri.UnescapeDataString($"/{parts[^1]}");

        // A line break would end a command, and the client rewrites backslashes and final blanks.
        if (parts.Length < 2 || !Uri.TryCreate($"ftp://{parts[0]}", UriKind.Absolute, out Uri? server)
            || server.UserInfo is not ("" or "anonymous") || char.IsWhiteSpace(_path[^1])
            || _path.Any(c => char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format)
            || _path.Contains('\\') || _path.Split('/').Contains(".."))
        {
            throw Failure(
                ErrorCode.BadReference,
                "write ftp://HOST[:PORT]/PATH, without a login, '..', backslashes or control characters");
        }

        int stall = (int)Math.Min(int.MaxValue, tools.StallTimeout.TotalMilliseconds);
        _client = new AsyncFtpClient(server.IdnHost, "anonymous", "swarm@", server.Port, new FtpConfig
        {
            // Data comes from the server's own address, whichever it announces.
            DataConnectionType = FtpDataConnectionType.PASVEX,
            DisconnectWithQuit = false,
            ReadTimeout = stall,
            DataConnectionReadTimeout = stall,

            // The path is checked above. These would also alter or refuse a name with ';', '%' or two dots.
            SanitizeControlChars = false,
            SanitizeUrlEncoding = false,
            SanitizeTraversal = false,
        })
        {
            Encoding = Encoding.UTF8,
        };
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _client.DisposeAsync();

    /// <summary>Whether a server has too many clients. ProFTPD says so with the code of a refused login.</summary>
    internal static bool IsBusy(Exception? reply) => reply is FtpCommandException { CompletionCode: "421" }
        || (reply is FtpCommandException { CompletionCode: "530" }
            && s_limitWords.Any(words => reply.Message.Contains(words, StringComparison.OrdinalIgnoreCase)));

    /// <summary>A failure that names the reference.</summary>
    internal SwarmException Failure(ErrorCode code, string why, Exception? cause = null, Outage? outage = null) =>
        new(code, $"'{Printable.Of(_remote.Redacted)}': {why}", cause) { Outage = outage };

    /// <summary>The file's size and version. Without a size, a broken download would look complete.</summary>
    internal Task<RemoteFile> DescribeAsync(CancellationToken cancellationToken) => CallAsync(
        async token =>
        {
            DateTimeOffset now = _tools.Time.GetUtcNow();
            await _client.Connect(token);
            await _client.Execute("TYPE I", token);
            FtpReply size = await _client.Execute($"SIZE {_path}", token);
            long bytes = size.Success
                ? long.Parse(size.Message.Trim(), NumberStyles.None, CultureInfo.InvariantCulture)
                : throw new FtpCommandException(size);
            FtpReply modified = await _client.Execute($"MDTM {_path}", token);
            string time = modified.Success ? modified.Message.Trim() : "";
            return new RemoteFile("", bytes) { Version = FileVersion.OfDigits(time, now) };
        },
        cancellationToken);

    /// <summary>Downloads what the local file lacks of the listed size, and returns its new length.</summary>
    internal async Task<long> AppendAsync(MoveRequest move, FileStream local, CancellationToken cancellationToken)
    {
        long size = move.Files[0].SizeBytes;
        await using Stream content = await CallAsync(token => OpenAsync(local, size, token), cancellationToken);
        local.Position = local.Length;
        byte[] chunk = new byte[ChunkSizeBytes];
        RateThrottle throttle = new(move.MaxBytesPerSecond, _tools.Time);
        while (local.Position < size)
        {
            int count = await CallAsync(token => content.ReadAsync(chunk, token).AsTask(), cancellationToken);
            if (count == 0)
            {
                throw Failure(ErrorCode.TransferFailed, $"the data ended after {local.Position} of {size} bytes");
            }

            await local.WriteAsync(chunk.AsMemory(0, count), cancellationToken);
            move.Moved(count);
            await throttle.WaitAsync(count, cancellationToken);
        }

        return local.Position;
    }

    private async Task<Stream> OpenAsync(FileStream local, long size, CancellationToken token)
    {
        await _client.Connect(token);
        if (local.Length > 0 && !(await _client.Execute("REST 0", token)).Success)
        {
            local.SetLength(0);
        }

        return await _client.OpenRead(_path, FtpDataType.Binary, local.Length, size, token);
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(_tools.StallTimeout, _tools.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await call(either.Token).WaitAsync(either.Token);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            (ErrorCode code, string why) = failure switch
            {
                _ when late.IsCancellationRequested =>
                    (ErrorCode.TransferFailed, $"no progress for {_tools.StallTimeout.TotalSeconds} s"),
                FtpCommandException { CompletionCode: "550" } =>
                    (ErrorCode.InputMissing, "there is no such readable file; name a file, not a folder"),
                FtpCommandException { CompletionCode: "530" } when !IsBusy(failure) =>
                    (ErrorCode.PeerRefused, "the server refuses an anonymous login; use https:// or sftp://"),
                FtpCommandException { CompletionCode: "500" or "502" } =>
                    (ErrorCode.BadReference, "the server rejects a needed command; use its https:// address"),
                _ when failure is SocketException or TimeoutException || IsBusy(failure) =>
                    (ErrorCode.PeerUnreachable, "the server is busy or unreachable; behind a proxy, use https://"),
                _ => (ErrorCode.TransferFailed, "the request failed"),
            };
            Outage? outage = failure is FtpCommandException { CompletionCode: ['4', ..] } || IsBusy(failure)
                ? Outage.BusyServer
                : late.IsCancellationRequested || failure is IOException ? Outage.SilentServer : null;
            throw Failure(code, $"{why} ({Printable.Of(failure.Message, 200)})", failure, outage);
        }
    }
}
