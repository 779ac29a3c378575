using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Swarm.Agent.Configuration;

namespace Swarm.Agent.Lab;

/// <summary>
/// One direction of an emulated network path. Stream data arrives in order after the latency; loss is modelled as TCP
/// retransmission, which delays everything behind it. Only datagrams are really dropped.
/// </summary>
/// <param name="latency">The one-way latency.</param>
/// <param name="jitter">Random extra delay as a fraction of the latency.</param>
/// <param name="loss">Returns the current loss fraction.</param>
/// <param name="time">The clock.</param>
internal sealed class EmulatedPath(TimeSpan latency, double jitter, Func<double> loss, TimeProvider time)
{
    // At most 16 MiB is in flight per connection; beyond that the sender blocks, as with a full TCP window.
    private const int ChunkBytes = 16 * 1024;
    private const int MaxChunks = 1_024;
    private const int MaxDatagrams = 64;

    private static readonly TimeSpan s_minRetransmit = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_maxRetransmit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(1);

    private readonly Channel<(TimeSpan Due, byte[] Bytes)> _inFlight = Channel.CreateBounded<(TimeSpan, byte[])>(
        new BoundedChannelOptions(MaxChunks) { SingleReader = true, SingleWriter = true });

    private readonly long _began = time.GetTimestamp();
    private TimeSpan _last;

    /// <summary>Returns the current rule, for its cut, delay and jitter.</summary>
    internal required Func<LabRule> Rule { get; init; }

    internal LabCounters Counters { get; init; } = new();

    /// <summary>
    /// Forwards a stream until either end closes, then completes both pipes. Canceling discards the data in flight.
    /// </summary>
    internal async Task ForwardAsync(PipeReader from, PipeWriter to, CancellationToken stop)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task enqueuing = EnqueueAsync(from, over.Token);
        await DeliverAsync(to, over.Token);
        await over.CancelAsync();
        await enqueuing;
    }

    /// <summary>
    /// Forwards datagrams until either end stops. Each input buffer is valid until the next is requested. Canceling
    /// discards those in flight.
    /// </summary>
    internal async IAsyncEnumerable<ReadOnlyMemory<byte>> ForwardAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> sent, [EnumeratorCancellation] CancellationToken stop)
    {
        Channel<(TimeSpan Due, byte[] Bytes)> inFlight = Channel.CreateBounded<(TimeSpan, byte[])>(
            new BoundedChannelOptions(MaxDatagrams) { SingleReader = true, SingleWriter = true });
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task enqueuing = EnqueueAsync(sent, inFlight.Writer, over.Token);
        try
        {
            await foreach ((TimeSpan due, byte[] bytes) in inFlight.Reader.ReadAllAsync(stop))
            {
                await WaitAsync(due, stop);
                yield return bytes;
            }
        }
        finally
        {
            await over.CancelAsync();
            await enqueuing;
        }
    }

    private async Task EnqueueAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> sent,
        ChannelWriter<(TimeSpan Due, byte[] Bytes)> inFlight,
        CancellationToken stop)
    {
        Exception? broken = null;
        try
        {
            await foreach (ReadOnlyMemory<byte> datagram in sent.WithCancellation(stop))
            {
                if (!IsCut() && !IsLost(loss()))
                {
                    // Datagrams that overflow the queue are dropped too.
                    inFlight.TryWrite((ArrivalNow(), datagram.ToArray()));
                }
            }
        }
        catch (Exception ended) when (IsEnd(ended))
        {
            broken = ended;
        }

        inFlight.Complete(broken);
    }

    private async Task EnqueueAsync(PipeReader from, CancellationToken stop)
    {
        Exception? broken = null;
        try
        {
            ReadResult read;
            do
            {
                read = await from.ReadAsync(stop);
                for (ReadOnlySequence<byte> rest = read.Buffer; rest.Length > 0;)
                {
                    ReadOnlySequence<byte> piece = rest.Slice(0, Math.Min(ChunkBytes, rest.Length));
                    await _inFlight.Writer.WriteAsync((DueNow(), piece.ToArray()), stop);
                    rest = rest.Slice(piece.End);
                }

                from.AdvanceTo(read.Buffer.End);
            }
            while (!read.IsCompleted && !read.IsCanceled);
        }
        catch (Exception ended) when (IsEnd(ended))
        {
            broken = ended;
        }

        _inFlight.Writer.Complete(broken);
        await from.CompleteAsync();
    }

    private async Task DeliverAsync(PipeWriter to, CancellationToken stop)
    {
        Exception? broken = null;
        try
        {
            await foreach ((TimeSpan due, byte[] bytes) in _inFlight.Reader.ReadAllAsync(stop))
            {
                await WaitAsync(due, stop);
                while (IsCut())
                {
                    await Task.Delay(s_minRetransmit, time, stop);
                }

                if ((await to.WriteAsync(bytes, stop)).IsCompleted)
                {
                    break;
                }
            }
        }
        catch (Exception ended) when (IsEnd(ended))
        {
            broken = ended;
        }

        await to.CompleteAsync(broken);
    }

    private async ValueTask WaitAsync(TimeSpan due, CancellationToken stop)
    {
        // Timers count whole milliseconds and can fire early, but a link must never be faster than its latency.
        // A latency below the timer's resolution is not emulated.
        TimeSpan least = latency >= s_tick ? TimeSpan.FromTicks(1) : s_tick;
        while (due - time.GetElapsedTime(_began) is var early && early >= least)
        {
            await Task.Delay(early > s_tick ? early : s_tick, time, stop);
        }
    }

    private bool IsCut()
    {
        bool isCut = Rule().IsCut;
        if (isCut)
        {
            Counters.OnCut();
        }

        return isCut;
    }

    private bool IsLost(double share)
    {
        bool isLost = Random.Shared.NextDouble() < share;
        if (isLost)
        {
            Counters.OnLost();
        }

        return isLost;
    }

    private TimeSpan ArrivalNow()
    {
        LabRule rule = Rule();
        if (rule.Delay + rule.Jitter > TimeSpan.Zero)
        {
            Counters.OnDelayed();
        }

        return time.GetElapsedTime(_began) + latency + rule.Delay
            + (((latency * jitter) + rule.Jitter) * Random.Shared.NextDouble());
    }

    private TimeSpan DueNow()
    {
        TimeSpan due = ArrivalNow();
        TimeSpan repeat = s_minRetransmit + (2 * latency);
        for (double share = loss(); repeat < s_maxRetransmit && IsLost(share); repeat *= 2)
        {
            due += repeat;
        }

        _last = due > _last ? due : _last;
        return _last;
    }

    private static bool IsEnd(Exception thrown) =>
        thrown is IOException or OperationCanceledException or ObjectDisposedException;
}
