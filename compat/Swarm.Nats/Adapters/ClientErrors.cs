using Microsoft.Extensions.Logging;

namespace Swarm.Nats.Adapters;

/// <summary>
/// The official client's logger. It keeps the cause of the latest failure, which events do not carry.
/// </summary>
internal sealed class ClientErrors : ILoggerFactory, ILogger
{
    private string? _latest;

    /// <summary>Returns the cause of the latest failure and forgets it; null if there was none.</summary>
    internal string? Take() => Interlocked.Exchange(ref _latest, null);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (logLevel >= LogLevel.Warning && exception is not null)
        {
            Volatile.Write(ref _latest, exception.GetBaseException().Message);
        }
        else if (logLevel == LogLevel.Information
            && formatter(state, null).Contains("respond to our ping", StringComparison.Ordinal))
        {
            Volatile.Write(ref _latest, "the server left pings unanswered");
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
