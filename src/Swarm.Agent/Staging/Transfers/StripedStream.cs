using System.Buffers;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Reads one blob in order while several holders send its segments in parallel. A failed holder's segment is reassigned
/// to the others.
/// </summary>
internal sealed class StripedStream : ForwardStream
{
    // Small segments reveal a slow holder early; the size grows for very large blobs to bound their number.
    private const long MinSegmentBytes = 1L << 20;
    private const long MaxSegmentBytes = 64L << 20;
    private const long MaxSegments = 65_536;
    private const int SegmentsAhead = 2;

    // Each request waits for a round trip, so each holder has several at a time.
    private const int MinRequests = 8;

    private readonly Func<DataOffer, long, long, CancellationToken, ValueTask<Stream>> _open;
    private readonly int _segmentBytes;
    private readonly long _begin;
    private readonly long _end;
    private readonly TaskCompletionSource<byte[]>[] _segments;
    private readonly Stack<int> _returned = new();
    private readonly SemaphoreSlim _window;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task[] _senders;
    private int _next;
    private int _sending;
    private int _current = -1;
    private byte[] _bytes = [];
    private int _at;

    /// <summary>Starts the download.</summary>
    /// <param name="offers">The holders, which all offer the same blob.</param>
    /// <param name="offsetBytes">The number of bytes already received.</param>
    /// <param name="open">Opens a range at a holder, by offset and length.</param>
    internal StripedStream(
        IReadOnlyList<DataOffer> offers,
        long offsetBytes,
        Func<DataOffer, long, long, CancellationToken, ValueTask<Stream>> open)
    {
        _open = open;
        _begin = offsetBytes;
        _end = offers[0].SizeBytes;
        _segmentBytes = (int)Math.Clamp((_end - _begin) / MaxSegments, MinSegmentBytes, MaxSegmentBytes);
        _segments =
        [
            .. Enumerable.Range(0, (int)((_end - _begin + _segmentBytes - 1) / _segmentBytes))
                .Select(_ => new TaskCompletionSource<byte[]>(TaskCreationOptions.RunContinuationsAsynchronously)),
        ];
        int requests = Math.Max(MinRequests, offers.Count);
        _window = new SemaphoreSlim(requests * SegmentsAhead);
        _sending = requests;
        _senders = [.. Enumerable.Range(0, requests).Select(i => SendAsync(offers[i % offers.Count]))];
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int length = _current < 0 ? 0 : LengthOf(_current);
        if (_at == length)
        {
            Release();
            if (_current + 1 >= _segments.Length)
            {
                return 0;
            }

            _bytes = await _segments[_current + 1].Task.WaitAsync(cancellationToken);
            length = LengthOf(++_current);
            _at = 0;
        }

        int count = Math.Min(buffer.Length, length - _at);
        _bytes.AsMemory(_at, count).CopyTo(buffer);
        _at += count;
        return count;
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_senders);
        _stop.Dispose();
        _window.Dispose();
        await base.DisposeAsync();
    }

    private void Release()
    {
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = [];
            _window.Release();
        }
    }

    private int LengthOf(int segment) =>
        (int)Math.Min(_segmentBytes, _end - _begin - ((long)segment * _segmentBytes));

    private async Task SendAsync(DataOffer holder)
    {
        string reason = "all holders have finished";
        try
        {
            await _window.WaitAsync(_stop.Token);
            while (Take() is { } segment)
            {
                // A holder that answers at once must not use up the window before the others have begun.
                await Task.Yield();
                await FillAsync(holder, segment);
                await _window.WaitAsync(_stop.Token);
            }

            _window.Release();
        }
        catch (Exception gone) when (gone is SwarmException or IOException or OperationCanceledException)
        {
            reason = gone.Message;
        }

        if (Interlocked.Decrement(ref _sending) == 0)
        {
            foreach (TaskCompletionSource<byte[]> open in _segments.Where(one => !one.Task.IsCompleted))
            {
                open.TrySetException(new IOException($"no holder is left to send it: {reason}"));
                _ = open.Task.Exception;
            }
        }
    }

    private int? Take()
    {
        lock (_returned)
        {
            return _returned.TryPop(out int returned) ? returned : _next < _segments.Length ? _next++ : null;
        }
    }

    private async Task FillAsync(DataOffer holder, int segment)
    {
        int length = LengthOf(segment);
        byte[] bytes = ArrayPool<byte>.Shared.Rent(length);
        bool received = false;
        try
        {
            long offset = _begin + ((long)segment * _segmentBytes);
            await using Stream part = await _open(holder, offset, length, _stop.Token);
            await part.ReadExactlyAsync(bytes.AsMemory(0, length), _stop.Token);
            received = true;
        }
        finally
        {
            if (!received)
            {
                ArrayPool<byte>.Shared.Return(bytes);
                lock (_returned)
                {
                    _returned.Push(segment);
                }

                _window.Release();
            }
        }

        _segments[segment].SetResult(bytes);
    }
}
