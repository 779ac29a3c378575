using Microsoft.Extensions.Logging;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>The NATS client's logger. It keeps the cause of the latest failure and writes nothing.</summary>
/// <remarks>
/// The client's events and exceptions name the address but not the cause, which it only logs. Its log lines are not
/// passed on, because their event ids collide with the agent's.
/// </remarks>
internal sealed class ClientErrors : ILoggerFactory, ILogger
{
    private Exception? _latest;

    /// <summary>The innermost message of a failure.</summary>
    internal static string CauseOf(Exception error) => error.GetBaseException().Message;

    /// <summary>Returns the cause of the latest failure and forgets it; null if there was none.</summary>
    internal string? Take() => Interlocked.Exchange(ref _latest, null) is { } error ? CauseOf(error) : null;

    /// <inheritdoc/>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (exception is not null && IsEnabled(logLevel))
        {
            Volatile.Write(ref _latest, exception);
        }
    }

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => this;

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    /// <inheritdoc/>
    public void Dispose()
    {
    }
}
