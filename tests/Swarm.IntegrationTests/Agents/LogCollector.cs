using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Keeps the latest log entries of a host that pass its filters.</summary>
internal sealed class LogCollector : ILoggerProvider
{
    private const int Capacity = 1_000;

    private readonly ConcurrentQueue<Entry> _entries = new();

    internal IReadOnlyList<Entry> Entries => [.. _entries];

    public ILogger CreateLogger(string categoryName) => new Logger(categoryName, _entries);

    public void Dispose()
    {
    }

    internal sealed record Entry(string Category, int EventId, string Message, Exception? Exception);

    private sealed class Logger(string category, ConcurrentQueue<Entry> entries) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            entries.Enqueue(new Entry(category, eventId.Id, formatter(state, exception), exception));
            if (entries.Count > Capacity)
            {
                entries.TryDequeue(out _);
            }
        }
    }
}
