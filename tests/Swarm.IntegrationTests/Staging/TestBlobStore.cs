using System.Collections.Concurrent;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Model;

namespace Swarm.IntegrationTests.Staging;

/// <summary>The broker's blob store, without the log.</summary>
internal sealed class TestBlobStore : IEventLog
{
    private readonly Lock _gate = new();
    private int _open;

    internal ConcurrentDictionary<Digest, byte[]> Content { get; } = new();

    /// <summary>The number of fetches.</summary>
    internal int Opened { get; private set; }

    /// <summary>The peak number of concurrent fetches.</summary>
    internal int PeakConcurrency { get; private set; }

    /// <summary>Blocks all fetches until it completes.</summary>
    internal TaskCompletionSource? Hold { get; set; }

    public bool IsConnected => true;

    public IAsyncEnumerable<AgentInput> ReadAsync(ulong after, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<AppendOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<AppendOutcome> AppendAsync(
        LogEntry entry, string messageId, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<AppendOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public async ValueTask PutAsync(Digest digest, Stream content, CancellationToken cancellationToken)
    {
        using MemoryStream bytes = new();
        await content.CopyToAsync(bytes, cancellationToken);
        Content[digest] = bytes.ToArray();
    }

    // Like the broker's, a blob is fetched completely before it is returned.
    public async ValueTask<Stream?> OpenAsync(Digest digest, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Opened++;
            PeakConcurrency = Math.Max(PeakConcurrency, ++_open);
        }

        await (Hold?.Task ?? Task.CompletedTask);
        lock (_gate)
        {
            _open--;
        }

        return Content.TryGetValue(digest, out byte[]? bytes) ? new MemoryStream(bytes) : null;
    }
}
