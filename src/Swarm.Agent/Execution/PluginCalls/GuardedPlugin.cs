using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.PluginCalls;

/// <summary>
/// The error boundary around a plugin; the catalog exposes only guarded ones. An exception or a null result becomes a
/// failed outcome, an unusable report, or a <see cref="SwarmException"/> that fails the attempt. Properties never
/// throw.
/// </summary>
internal class GuardedPlugin : IActivityPlugin, IAsyncDisposable
{
    private const int MaxMessageLength = 500;

    private static readonly TimeSpan s_callTimeout = TimeSpan.FromMinutes(2);

    private readonly IActivityPlugin _plugin;

    // A failure outside any attempt: the plugin is unusable from then on.
    private volatile string? _fault;

    protected GuardedPlugin(IActivityPlugin plugin)
    {
        _plugin = plugin;
        IsBuiltIn = plugin.GetType().Assembly == typeof(IActivityPlugin).Assembly;
        Name = plugin.GetType().Name;
        Name = Read(() => plugin.Name, Name);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description => Read(() => _plugin.Description, "");

    /// <inheritdoc/>
    public bool WaitsElsewhere => Read(() => _plugin.WaitsElsewhere, false);

    /// <inheritdoc/>
    public bool EnclosesElsewhere => Read(() => _plugin.EnclosesElsewhere, false);

    /// <inheritdoc/>
    public bool ProgramsTalk => Read(() => _plugin.ProgramsTalk, false);

    /// <summary>Whether it may be executed again to adopt its programs, which only Swarm's own code may.</summary>
    internal bool IsReplayable => IsBuiltIn;

    private bool IsBuiltIn { get; }

    /// <summary>The agent's clock.</summary>
    protected TimeProvider Time { get; private set; } = TimeProvider.System;

    /// <summary>Puts the boundary around a plugin.</summary>
    internal static GuardedPlugin Of(IActivityPlugin plugin) =>
        plugin is IPilotHost host ? new GuardedPilotHost(plugin, host) : new GuardedPlugin(plugin);

    /// <inheritdoc/>
    public void Begin(PluginSite site)
    {
        Time = site.Time;
        try
        {
            _plugin.Begin(site);
        }
        catch (Exception failure)
        {
            _fault = Describe(failure);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        try
        {
            PluginReport reported =
                await WithTimeoutAsync(token => _plugin.ReportAsync(token).AsTask(), cancellationToken);
            return _fault is { } fault ? new PluginReport(false, "", [fault])
                : new PluginReport(reported.IsUsable, reported.Version ?? "", [.. reported.Findings.OfType<string>()])
                {
                    Offers = [.. reported.Offers.OfType<string>()],
                    Queues = reported.Queues,
                };
        }
        catch (Exception failure) when (IsFault(failure, cancellationToken))
        {
            return new PluginReport(false, "", [_fault ?? Describe(failure)]);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) => _fault is { } fault
        ? throw new SwarmException(ErrorCode.PluginFailed, fault)
        : Invoke<string[]>(() => [.. _plugin.Check(activity)]);

    /// <inheritdoc/>
    public bool NeedsFolder(ActivitySpec activity) => Invoke(() => _plugin.NeedsFolder(activity));

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => Invoke(() => _plugin.StreamsOf(activity));

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => Invoke(() => _plugin.SharesInputs(activity));

    /// <inheritdoc/>
    public int ThreadsPerProgram(ActivitySpec activity) => Invoke(() => _plugin.ThreadsPerProgram(activity));

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        RunAsync(context, async () => Required(await _plugin.PrepareAsync(context, cancellationToken)),
            cancellationToken)!;

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
        RunAsync(context, async () => Required(await _plugin.ExecuteAsync(context, cancellationToken)),
            cancellationToken)!;

    /// <inheritdoc/>
    public ValueTask<PluginOutcome?> AttachAsync(
        ActivityContext context, string handle, CancellationToken cancellationToken) =>
        RunAsync(context, () => _plugin.AttachAsync(context, handle, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask AbandonAsync(string handle, CancellationToken cancellationToken)
    {
        try
        {
            await _plugin.AbandonAsync(handle, cancellationToken).AsTask().WaitAsync(cancellationToken);
        }
        catch (Exception failure)
        {
            throw new SwarmException(ErrorCode.PluginFailed, Describe(failure), failure);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_plugin is IAsyncDisposable open)
            {
                await open.DisposeAsync().AsTask().WaitAsync(s_callTimeout, Time);
            }
        }
        catch (Exception failure)
        {
            _fault = Describe(failure);
        }

        GC.SuppressFinalize(this);
    }

    /// <summary>Whether an exception is anything but the caller's own cancellation.</summary>
    protected static bool IsFault(Exception failure, CancellationToken cancellationToken) =>
        failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested;

    /// <summary>The message for an exception of the plugin.</summary>
    protected string Describe(Exception failure) => $"plugin '{Name}' failed: {failure.GetType().Name}: "
        + Printable.Of(DataRef.Redact(failure.Message ?? ""), MaxMessageLength);

    /// <summary>Calls a plugin member and wraps any exception for the caller.</summary>
    /// <exception cref="SwarmException">The member threw.</exception>
    protected T Invoke<T>(Func<T> member)
    {
        try
        {
            return member();
        }
        catch (Exception failure)
        {
            throw new SwarmException(ErrorCode.PluginFailed, Describe(failure), failure);
        }
    }

    private static PluginOutcome Required(PluginOutcome? outcome) =>
        outcome ?? throw new InvalidOperationException("it returned no outcome");

    // On another thread, because a plugin may block before its first await.
    private async Task<T> WithTimeoutAsync<T>(
        Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        await Task.Run(() => call(cancellationToken), cancellationToken)
            .WaitAsync(s_callTimeout, Time, cancellationToken);

    private T Read<T>(Func<T> property, T fallback)
    {
        try
        {
            return property() ?? fallback;
        }
        catch (Exception failure)
        {
            _fault = Describe(failure);
            return fallback;
        }
    }

    private async ValueTask<PluginOutcome?> RunAsync(
        ActivityContext context, Func<ValueTask<PluginOutcome?>> call, CancellationToken cancellationToken)
    {
        try
        {
            PluginOutcome? outcome = await call();
            if (outcome is { Message: null } or { Usage: null } or { Warning: null }
                || !Enum.IsDefined(outcome?.Code ?? ErrorCode.None))
            {
                throw new InvalidOperationException("it returned an invalid outcome");
            }

            return !IsBuiltIn && outcome?.Facts == StatusFacts.None ? outcome.AsRead() : outcome;
        }
        catch (IOException full) when (DiskFailure.IsFull(full))
        {
            SwarmException reported = DiskFailure.Of(full, context.WorkingDirectory);
            return new PluginOutcome(reported.Code, reported.Message);
        }
        catch (Exception failure) when (IsFault(failure, cancellationToken))
        {
            return new PluginOutcome(ErrorCode.PluginFailed, Describe(failure));
        }
    }
}
