using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Swarm.Agent.Lab;

/// <summary>
/// One direction of a connection over a distance. What is put in comes out in the same order, as much later as the way
/// is long. What gets lost is sent again, as TCP does it, and whatever is behind it waits: losses cost time, not words.
/// Only the datagrams beside the connection stay lost.
/// </summary>
/// <param name="latency">How long the way takes.</param>
/// <param name="jitter">By how much of that a piece may come later.</param>
/// <param name="loss">The share that is lost now.</param>
/// <param name="time">The clock.</param>
internal sealed class LabWay(TimeSpan latency, double jitter, Func<double> loss, TimeProvider time)
{
    // What may be under way on a connection: 16 MiB. Whoever sends more waits, as he would for a window.
    private const int PieceBytes = 16 * 1024;
    private const int MostPieces = 1_024;
    private const int MostDatagrams = 64;

    private static readonly TimeSpan s_firstRepeat = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_lastRepeat = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(1);

    private readonly Channel<(TimeSpan Due, byte[] Bytes)> _underWay = Channel.CreateBounded<(TimeSpan, byte[])>(
        new BoundedChannelOptions(MostPieces) { SingleReader = true, SingleWriter = true });

    private readonly long _began = time.GetTimestamp();
    private TimeSpan _last;

    /// <summary>Carries all that comes until either end has enough.</summary>
    /// <param name="from">Where it is put in; completed at the end.</param>
    /// <param name="to">Where it comes out; completed at the end.</param>
    /// <param name="stop">Forgets what is under way.</param>
    internal async Task CarryAsync(PipeReader from, PipeWriter to, CancellationToken stop)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task leaving = LeaveAsync(from, over.Token);
        await ArriveAsync(to, over.Token);
        await over.CancelAsync();
        await leaving;
    }

    /// <summary>Carries datagrams until either end has enough.</summary>
    /// <param name="sent">What is put in; each is there until the next is asked for.</param>
    /// <param name="stop">Forgets what is under way.</param>
    internal async IAsyncEnumerable<ReadOnlyMemory<byte>> CarryAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> sent, [EnumeratorCancellation] CancellationToken stop)
    {
        Channel<(TimeSpan Due, byte[] Bytes)> underWay = Channel.CreateBounded<(TimeSpan, byte[])>(
            new BoundedChannelOptions(MostDatagrams) { SingleReader = true, SingleWriter = true });
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task leaving = LeaveAsync(sent, underWay.Writer, over.Token);
        try
        {
            await foreach ((TimeSpan due, byte[] bytes) in underWay.Reader.ReadAllAsync(stop))
            {
                await WaitAsync(due, stop);
                yield return bytes;
            }
        }
        finally
        {
            await over.CancelAsync();
            await leaving;
        }
    }

    private async Task LeaveAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> sent,
        ChannelWriter<(TimeSpan Due, byte[] Bytes)> underWay,
        CancellationToken stop)
    {
        Exception? broken = null;
        try
        {
            await foreach (ReadOnlyMemory<byte> datagram in sent.WithCancellation(stop))
            {
                if (Random.Shared.NextDouble() >= loss())
                {
                    // Too many at once are lost as well.
                    underWay.TryWrite((ArrivalNow(), datagram.ToArray()));
                }
            }
        }
        catch (Exception ended) when (IsEnd(ended))
        {
            broken = ended;
        }

        underWay.Complete(broken);
    }

    private async Task LeaveAsync(PipeReader from, CancellationToken stop)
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
                    ReadOnlySequence<byte> piece = rest.Slice(0, Math.Min(PieceBytes, rest.Length));
                    await _underWay.Writer.WriteAsync((DueNow(), piece.ToArray()), stop);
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

        _underWay.Writer.Complete(broken);
        await from.CompleteAsync();
    }

    private async Task ArriveAsync(PipeWriter to, CancellationToken stop)
    {
        Exception? broken = null;
        try
        {
            await foreach ((TimeSpan due, byte[] bytes) in _underWay.Reader.ReadAllAsync(stop))
            {
                await WaitAsync(due, stop);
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

    private TimeSpan ArrivalNow() =>
        time.GetElapsedTime(_began) + latency + (latency * jitter * Random.Shared.NextDouble());

    private TimeSpan DueNow()
    {
        TimeSpan due = ArrivalNow();
        TimeSpan repeat = s_firstRepeat + (2 * latency);
        for (double share = loss(); repeat < s_lastRepeat && Random.Shared.NextDouble() < share; repeat *= 2)
        {
            due += repeat;
        }

        _last = due > _last ? due : _last;
        return _last;
    }

    private static bool IsEnd(Exception thrown) =>
        thrown is IOException or OperationCanceledException or ObjectDisposedException;
}
