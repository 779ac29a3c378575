using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Swarm.Testbed;

/// <summary>
/// An in-process Ethernet switch with seeded delay and loss for each direction of each link. It replaces netem, which
/// many kernels lack.
/// </summary>
internal sealed partial class NetSwitch : IDisposable
{
    private const int FrameBytes = 9216;
    private const int MaxWaiting = 20_000;
    private const short Readable = 1;
    private const int PollMillis = 20;

    private readonly Tap[] _ports;
    private readonly LinkQuality[,] _links;
    private readonly LinkTotals[,] _totals;
    private readonly Random _random;
    private readonly PriorityQueue<(int Port, byte[] Frame), (long Due, long Number)> _waiting = new();
    private readonly ConnectionTracker _connections = new();
    private readonly Thread _thread;
    private readonly Lock _gate = new();

    private long _number;
    private volatile bool _isEnded;

    internal NetSwitch(IReadOnlyList<Tap> ports, int seed)
    {
        _ports = [.. ports];
        _random = new Random(seed);
        _links = new LinkQuality[ports.Count, ports.Count];
        _totals = new LinkTotals[ports.Count, ports.Count];
        _thread = new Thread(Forward) { IsBackground = true, Name = "network" };
        _thread.Start();
    }

    /// <summary>The numbers of frames forwarded and dropped so far.</summary>
    internal (long Carried, long Lost) Frames { get; private set; }

    /// <summary>Sets the quality of one direction.</summary>
    internal void Set(int from, int to, LinkQuality quality)
    {
        lock (_gate)
        {
            _links[from, to] = quality;
        }
    }

    /// <summary>The traffic of one direction so far.</summary>
    internal LinkTotals TotalsOf(int from, int to)
    {
        lock (_gate)
        {
            return _totals[from, to];
        }
    }

    public void Dispose()
    {
        _isEnded = true;
        _thread.Join();
        foreach (Tap port in _ports)
        {
            port.Dispose();
        }
    }

    private void Forward()
    {
        PollEntry[] entries =
            [.. _ports.Select(port => new PollEntry { Descriptor = port.Descriptor, Events = Readable })];
        byte[] frame = new byte[FrameBytes];
        while (!_isEnded)
        {
            Poll(ref entries[0], (nuint)entries.Length, Pause());
            for (int port = 0; port < _ports.Length; port++)
            {
                while (entries[port].Happened != 0 && _ports[port].Read(frame) is > 0 and int length)
                {
                    Take(port, frame.AsSpan(0, length));
                }
            }

            Deliver();
        }
    }

    // The time until the next frame is due, rounded up to poll's millisecond resolution.
    private int Pause() => _waiting.TryPeek(out _, out (long Due, long) next)
        ? (int)Math.Clamp(
            Math.Ceiling((next.Due - Stopwatch.GetTimestamp()) * 1000.0 / Stopwatch.Frequency), 0, PollMillis)
        : PollMillis;

    // The last byte of a host's MAC address is its number, from 1. Multicast frames go to all hosts.
    private void Take(int from, ReadOnlySpan<byte> frame)
    {
        bool isForAll = (frame[0] & 1) == 1;
        for (int to = 0; to < _ports.Length; to++)
        {
            if (to != from && (isForAll || frame[5] == to + 1))
            {
                Send(from, to, frame);
            }
        }
    }

    private void Send(int from, int to, ReadOnlySpan<byte> frame)
    {
        LinkQuality link;
        bool isLost;
        bool isUnsolicited = _connections.IsUnsolicited(from, to, frame);
        lock (_gate)
        {
            link = _links[from, to];
            isLost = _random.NextDouble() < link.Loss || _waiting.Count >= MaxWaiting
                || (link.IsFirewalled && isUnsolicited);
            (long carried, long bytes, long lost) = _totals[from, to];
            _totals[from, to] = isLost ? new(carried, bytes, lost + 1) : new(carried + 1, bytes + frame.Length, lost);
        }

        if (isLost)
        {
            Frames = (Frames.Carried, Frames.Lost + 1);
            return;
        }

        Frames = (Frames.Carried + 1, Frames.Lost);
        TimeSpan travel = link.Delay + (((_random.NextDouble() * 2) - 1) * link.Jitter);
        if (travel <= TimeSpan.Zero)
        {
            _ports[to].Write(frame);
            return;
        }

        long due = Stopwatch.GetTimestamp() + (long)(travel.TotalSeconds * Stopwatch.Frequency);
        _waiting.Enqueue((to, frame.ToArray()), (due, _number++));
    }

    private void Deliver()
    {
        long now = Stopwatch.GetTimestamp();
        while (_waiting.TryPeek(out (int Port, byte[] Frame) next, out (long Due, long) when) && when.Due <= now)
        {
            _waiting.Dequeue();
            _ports[next.Port].Write(next.Frame);
        }
    }

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollEntry entries, nuint count, int timeoutMillis);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollEntry
    {
        internal int Descriptor;
        internal short Events;
        internal short Happened;
    }
}
