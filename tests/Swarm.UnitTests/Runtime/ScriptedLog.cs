using Microsoft.Extensions.Logging;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.UnitTests.Core;

namespace Swarm.UnitTests.Runtime;

/// <summary>The log of a swarm of one agent, whose broker a test plays. Queries run at once.</summary>
internal sealed class ScriptedLog : IEventLog, ICoreReader, ILogger<LogWriter>
{
    private readonly SoloSwarm _solo = new();

    internal ScriptedLog()
    {
        Answer = entry => new AppendOutcome.Stored(Apply(entry));
        BrokerMicros = _solo.Log[^1].BrokerMicros;
        Now = _solo.Now;
    }

    public bool IsConnected => true;

    public bool IsRunning => true;

    public Instant Now { get; set; }

    internal SoloSwarm Solo => _solo;

    internal AgentCore Core => _solo.Core;

    internal EntryOutcomes Outcomes { get; } = new();

    /// <summary>The sequence number of the next entry.</summary>
    internal ulong Next => Core.Queries.AppliedSequence + 1;

    /// <summary>The timestamp of the next entry.</summary>
    internal long BrokerMicros { get; set; }

    /// <summary>The broker's answer. By default the entry is applied before it is acknowledged.</summary>
    internal Func<LogEntry, AppendOutcome> Answer { get; set; }

    /// <summary>The message ids of all appends.</summary>
    internal List<string> Ids { get; } = [];

    /// <summary>The writer's log messages.</summary>
    internal List<string> Messages { get; } = [];

    internal LogWriter WriterOf(ICoreReader reader, TimeProvider time) => new(this, reader, Outcomes, time, this);

    /// <summary>Steps the core with an entry, as the event loop would, and returns its sequence number.</summary>
    internal ulong Apply(LogEntry entry, ulong skipped = 0)
    {
        AgentInput.LogEntryRead read = new(Next + skipped, Core.Self.Agent, BrokerMicros, entry);
        Outbox outbox = new();
        Core.Step(read, _solo.Now, outbox);
        Outcomes.OnStep(read, outbox.Effects);
        return read.Sequence;
    }

    public ValueTask<AppendOutcome> AppendAsync(LogEntry entry, string messageId, CancellationToken cancellationToken)
    {
        Ids.Add(messageId);
        return new(Answer(entry));
    }

    public ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken) =>
        AppendAsync(
            new LogEntry.CampaignSubmitted(campaign.Graph, campaign.Digest) { Owner = campaign.Owner },
            campaign.MessageId,
            cancellationToken);

    public Task<T> QueryAsync<T>(Func<AgentCore, Instant, T> query, CancellationToken cancellationToken) =>
        Task.FromResult(query(Core, Now));

    public Task<bool> WaitAsync(Func<AgentCore, bool> condition, TimeSpan limit, CancellationToken cancellationToken) =>
        Task.FromResult(condition(Core));

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => Messages.Add(formatter(state, exception));

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ValueTask<AppendOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
