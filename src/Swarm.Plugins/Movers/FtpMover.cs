using System.Collections.Concurrent;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Downloads files from anonymous FTP servers. Only a transfer loads the client's assembly.</summary>
internal sealed class FtpMover(MoverTools tools) : IDataMover
{
    private const int TriesForMissing = 5;

    private readonly ConcurrentDictionary<string, FtpServerQueue> _servers = new();

    /// <inheritdoc/>
    public string Name => "ftp";

    /// <inheritdoc/>
    public string Description => "fetches ftp:// files from anonymous servers";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes { get; } = ["ftp"];

    /// <inheritdoc/>
    public bool CanSend => false;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginReport(true, "built in", ["anonymous, without a proxy"]));

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) => TimeSpan.FromSeconds(1) * files;

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(DataRef.Uri remote, CancellationToken cancellationToken)
    {
        return [await InSessionAsync(remote, session => session.DescribeAsync(cancellationToken), cancellationToken)];
    }

    /// <inheritdoc/>
    public async ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        RemoteFile listed = move.Files[0];
        await using FileStream local = new(move.LocalPath, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read);
        local.SetLength(listed.Version.Length == 0 || local.Length > listed.SizeBytes ? 0 : local.Length);
        if (local.Length < listed.SizeBytes)
        {
            await InSessionAsync(
                move.Remote, session => session.AppendAsync(move, local, cancellationToken), cancellationToken);
        }

        // FTP has no conditional request. The connection is new, because firewalls drop one that was idle for long.
        RemoteFile now = (await ListAsync(move.Remote, cancellationToken))[0];
        if (now.SizeBytes != listed.SizeBytes || now.Version.Split(' ')[0] != listed.Version.Split(' ')[0])
        {
            local.SetLength(0);
            throw new SwarmException(
                ErrorCode.TransferFailed,
                $"'{Printable.Of(move.Remote.Redacted)}': the file changed during the transfer");
        }
    }

    /// <inheritdoc/>
    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
        throw new SwarmException(ErrorCode.BadReference, $"'{move.Remote.Redacted}': FTP supports downloads only");

    private Task<T> InSessionAsync<T>(
        DataRef.Uri remote, Func<FtpSession, Task<T>> operation, CancellationToken cancellationToken) =>
        _servers.GetOrAdd(remote.Rest.Split('/')[0], _ => new FtpServerQueue(tools.Time)).RunAsync(
            async () =>
            {
                for (int tries = 1; ; tries++)
                {
                    try
                    {
                        await using FtpSession session = new(remote, tools);
                        return await operation(session);
                    }
                    catch (SwarmException none) when (none.Code == ErrorCode.InputMissing && tries < TriesForMissing)
                    {
                        // An archive has several servers behind one name, and one may have lost its mount.
                    }
                }
            },
            cancellationToken);
}
