using System.Runtime.CompilerServices;

namespace Swarm.Nats.JetStream;

/// <summary>
/// Reads a stream in order, every message exactly once, across lost connections and restarts of the broker.
/// </summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSOrderedConsumer.", DiagnosticId = "SWARM0001")]
public sealed class NatsJSOrderedConsumer
{
    private readonly NatsJSContext _context;
    private readonly string _stream;
    private readonly NatsJSOrderedConsumerOpts _opts;

    internal NatsJSOrderedConsumer(NatsJSContext context, string stream, NatsJSOrderedConsumerOpts opts)
    {
        _context = context;
        _stream = stream;
        _opts = opts;
    }

    /// <summary>Yields the stored messages and then new ones, buffering at most the limits in the options.</summary>
    /// <typeparam name="T">The payload type: byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <exception cref="NatsJSException">The stream is gone, or has lost messages that were read.</exception>
    public async IAsyncEnumerable<NatsJSMsg<T>> ConsumeAsync<T>([EnumeratorCancellation] CancellationToken ct)
    {
        var feed = new OrderedFeed<T>(_context, _stream, _opts);
        await using (feed.ConfigureAwait(false))
        {
            await feed.OpenAsync(ct).ConfigureAwait(false);
            while (true)
            {
                yield return await feed.NextAsync(ct).ConfigureAwait(false);
            }
        }
    }
}
