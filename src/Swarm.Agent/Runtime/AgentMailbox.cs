using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>
/// The input queue of the agent loop. The log reader and task runner wait for space. Peer messages are dropped and
/// counted instead, because the protocol retransmits them. Ticks are coalesced.
/// </summary>
public sealed class AgentMailbox
{
    private const int Capacity = 16_384;

    private readonly Channel<AgentInput> _inputs = Channel.CreateBounded<AgentInput>(
        new BoundedChannelOptions(Capacity) { SingleReader = true, FullMode = BoundedChannelFullMode.Wait });

    private long _dropped;
    private int _tickPending;

    /// <summary>How many inputs of peers were dropped.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>The number of queued inputs.</summary>
    public int Depth => _inputs.Reader.Count;

    internal ChannelReader<AgentInput> Reader => _inputs.Reader;

    /// <summary>Posts an input, waiting for space.</summary>
    public ValueTask PostAsync(AgentInput input, CancellationToken cancellationToken) =>
        _inputs.Writer.WriteAsync(input, cancellationToken);

    /// <summary>Posts an input; false if the queue is full.</summary>
    internal bool TryPost(AgentInput input) => _inputs.Writer.TryWrite(input);

    /// <summary>Posts an input, or drops and counts it if the queue is full.</summary>
    public void PostOrDrop(AgentInput input)
    {
        if (!TryPost(input))
        {
            Interlocked.Increment(ref _dropped);
        }
    }

    internal void PostTick()
    {
        if (Interlocked.Exchange(ref _tickPending, 1) == 0 && !_inputs.Writer.TryWrite(AgentInput.Tick.Instance))
        {
            Volatile.Write(ref _tickPending, 0);
        }
    }

    internal bool TryTake([NotNullWhen(true)] out AgentInput? input)
    {
        bool taken = _inputs.Reader.TryRead(out input);
        if (input is AgentInput.Tick)
        {
            Volatile.Write(ref _tickPending, 0);
        }

        return taken;
    }

    internal void Close() => _inputs.Writer.TryComplete();
}
