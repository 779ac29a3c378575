using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>
/// The boundary around a mover. Its properties and its report never throw. Its operations throw only a
/// <see cref="SwarmException"/> without query strings, the caller's cancellation, or an <see cref="IOException"/> of
/// the local disk, and they end soon after a cancellation even if the mover ignores it.
/// </summary>
public sealed class GuardedMover : IDataMover
{
    private const int MaxMessageLength = 500;
    private const long MaxListedBytes = 1L << 60;

    private static readonly TimeSpan s_reportLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_listLimit = TimeSpan.FromHours(2);
    private static readonly TimeSpan s_cancelGrace = TimeSpan.FromSeconds(30);

    private readonly IDataMover _mover;
    private readonly TimeProvider _time;
    private volatile string? _fault;

    private GuardedMover(IDataMover mover, TimeProvider time)
    {
        (_mover, _time) = (mover, time);
        Name = mover.GetType().Name;
        Name = Read(() => mover.Name, Name);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description => Read(() => _mover.Description, "");

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes => Read<string[]>(() => [.. _mover.Schemes.OfType<string>()], []);

    /// <inheritdoc/>
    public bool CanSend => Read(() => _mover.CanSend, false);

    /// <summary>Ends an upload that goes on without this agent. Only those of Globus do.</summary>
    internal Task AbandonAsync(string statePath) =>
        _mover is Movers.GlobusMover globus ? globus.AbandonAsync(statePath) : Task.CompletedTask;

    /// <summary>Wraps a mover, unless it is already wrapped.</summary>
    public static IDataMover Of(IDataMover mover, TimeProvider time) =>
        mover as GuardedMover ?? new GuardedMover(mover, time);

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) => Read(() => _mover.CostOf(files), TimeSpan.FromDays(1));

    /// <inheritdoc/>
    public IDataMover ForOwner(DataOwner owner)
    {
        // These logins are shared by all owners, and may lead back to the files of the agent's account.
        if (owner.Groups.Contains(DataOwner.Sandboxed) && Schemes.Any(scheme => scheme is "sftp" or "globus"))
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                $"{owner} is in the group '{DataOwner.Sandboxed}', and mover '{Name}' would use the agent's own "
                + "login; use a file of your own, AGENT://path, HTTPS or S3");
        }

        try
        {
            IDataMover scoped = _mover.ForOwner(owner) ?? throw new InvalidOperationException("it returned null");
            return ReferenceEquals(scoped, _mover) ? this : Of(scoped, _time);
        }
        catch (Exception failure) when (IsFault(failure, CancellationToken.None))
        {
            throw Translate(failure, null);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        try
        {
            PluginReport report = await CallAsync(null, s_reportLimit, GetReportAsync, cancellationToken);
            return _fault is { } fault ? report with { Findings = [.. report.Findings, fault] } : report;
        }
        catch (SwarmException failure)
        {
            return new PluginReport(false, "", [failure.Message]);
        }

        async Task<PluginReport> GetReportAsync(CancellationToken token)
        {
            PluginReport reported = await _mover.ReportAsync(token);
            return new PluginReport(reported.IsUsable, reported.Version ?? "", [.. reported.Findings.OfType<string>()])
            {
                Offers = [.. reported.Offers.OfType<string>()],
            };
        }
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, CancellationToken cancellationToken) =>
        await CallAsync(
            remote, s_listLimit, async token => Checked(await _mover.ListAsync(remote, token)), cancellationToken);

    /// <inheritdoc/>
    public ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken) =>
        MoveAsync(_mover.FetchAsync, move, cancellationToken);

    /// <inheritdoc/>
    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken) =>
        MoveAsync(_mover.SendAsync, move, cancellationToken);

    private static bool IsFault(Exception failure, CancellationToken cancellationToken) =>
        failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested;

    private static RemoteFile[] Checked(IReadOnlyList<RemoteFile> listed)
    {
        RemoteFile[] files = [.. listed.Select(file => file.Version is null ? file with { Version = "" } : file)];
        return files.Any(file => file.Path is null)
            || files.Sum(file => Math.Max(0.0, file.SizeBytes)) > MaxListedBytes
                ? throw new InvalidDataException("its listing has a file without a name, or impossible sizes")
                : files;
    }

    private async ValueTask MoveAsync(
        Func<MoveRequest, CancellationToken, ValueTask> transfer, MoveRequest move, CancellationToken cancellationToken)
    {
        MoveRequest counted = move with { Moved = bytes => move.Moved(Math.Max(0, bytes)) };
        if (await CallAsync(move.Remote, Timeout.InfiniteTimeSpan, RunAsync, cancellationToken) is { } disk)
        {
            throw new IOException(Redact(disk.Message, move.Remote), disk.HResult);
        }

        async Task<IOException?> RunAsync(CancellationToken token)
        {
            try
            {
                await transfer(counted, token);
                return null;
            }
            catch (IOException failure) when (failure is not HttpIOException)
            {
                return failure;
            }
        }
    }

    private async Task<T> CallAsync<T>(
        DataRef.Uri? remote, TimeSpan limit, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(limit, _time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        using CancellationTokenSource abandon = new(Timeout.InfiniteTimeSpan, _time);
        CancellationToken token = either.Token;
        await using CancellationTokenRegistration grace = token.Register(() => abandon.CancelAfter(s_cancelGrace));
        try
        {
            // On another thread, because a mover may block before its first await.
            return await Task.Run(() => call(token), CancellationToken.None).WaitAsync(abandon.Token);
        }
        catch (Exception failure) when (IsFault(failure, cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Translate(
                late.IsCancellationRequested ? new TimeoutException($"no answer in {limit.TotalSeconds} s") : failure,
                remote);
        }
    }

    private T Read<T>(Func<T> member, T fallback)
    {
        try
        {
            return member() ?? fallback;
        }
        catch (Exception failure) when (IsFault(failure, CancellationToken.None))
        {
            _fault = Translate(failure, null).Message;
            return fallback;
        }
    }

    // The cause is not kept as an inner exception: its message may hold a query string.
    private SwarmException Translate(Exception failure, DataRef.Uri? remote)
    {
        string message = Redact(failure.Message ?? "", remote);
        return failure is SwarmException { Code: not ErrorCode.None } known && Enum.IsDefined(known.Code)
            ? new SwarmException(known.Code, message) { Outage = known.Outage, Facts = known.Facts }
            : new SwarmException(
                failure is NotSupportedException ? ErrorCode.CannotStart : ErrorCode.TransferFailed,
                (remote is null ? "" : $"'{Printable.Of(remote.Redacted)}': ")
                + $"mover '{Name}' failed: {failure.GetType().Name}: {Printable.Of(message, MaxMessageLength)}");
    }

    private static string Redact(string message, DataRef.Uri? remote) => DataRef.Redact(
        remote is null ? message : message.Replace(remote.ToString(), remote.Redacted, StringComparison.Ordinal));
}
