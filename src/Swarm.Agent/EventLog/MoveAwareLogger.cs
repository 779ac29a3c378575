using Microsoft.Extensions.Logging;
using Swarm.Agent.EventLog.Connection;

namespace Swarm.Agent.EventLog;

/// <summary>
/// Logs the broker's failures at the debug level while the log moves to its first replicas. They are expected then, and
/// a move that fails reports its own cause.
/// </summary>
internal sealed class MoveAwareLogger(ILogger inner, BrokerAccess broker) : ILogger
{
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        inner.Log(LevelOf(logLevel), eventId, state, exception, formatter);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(LevelOf(logLevel));

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    private LogLevel LevelOf(LogLevel level) =>
        level >= LogLevel.Warning && broker.IsMoving?.Invoke() == true ? LogLevel.Debug : level;
}
