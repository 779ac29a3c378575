using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Swarm.Agent.Platform;

/// <summary>An instance of inotify(7). FileSystemWatcher does not report that a file was opened or closed.</summary>
internal sealed class Inotify : IDisposable
{
    private const int HeaderBytes = 16;
    private const uint OnlyFolder = 0x100_0000;
    private const uint NoFollow = 0x200_0000;

    // A socket is the only type that waits for any descriptor without a thread.
    private readonly Socket _source;
    private readonly byte[] _buffer = new byte[64 << 10];

    /// <exception cref="IOException">This user has too many instances.</exception>
    internal Inotify() => _source = Create(Libc.CloseOnExec) is >= 0 and int descriptor
        ? new Socket(new SafeSocketHandle(descriptor, ownsHandle: true)) : throw Libc.Failure("inotify_init1");

    /// <summary>What has happened to an entry of a folder.</summary>
    [Flags]
    internal enum Kinds : uint
    {
        Written = 0x2,
        StatusChanged = 0x4,
        ClosedByWriter = 0x8,
        ClosedByReader = 0x10,
        Opened = 0x20,
        MovedFrom = 0x40,
        MovedTo = 0x80,
        Created = 0x100,
        Deleted = 0x200,
        All = 0x3fe,

        /// <summary>Events were lost.</summary>
        Overflow = 0x4000,

        /// <summary>The watch has ended, because its folder is gone.</summary>
        Ended = 0x8000,

        /// <summary>The entry is a folder.</summary>
        Folder = 0x4000_0000,
    }

    /// <summary>Follows the entries of a folder.</summary>
    /// <returns>The number of its watch; null if it is gone or unreadable, or this user has too many.</returns>
    internal int? Watch(string folder) =>
        AddWatch(_source.SafeHandle, folder, (uint)Kinds.All | OnlyFolder | NoFollow) is >= 0 and int watch
            ? watch : null;

    /// <summary>Waits for the next events.</summary>
    /// <exception cref="SocketException">It was disposed of during the wait.</exception>
    internal async Task<List<Event>> ReadAsync()
    {
        int count = await _source.ReceiveAsync(_buffer.AsMemory(), CancellationToken.None);
        List<Event> events = [];
        for (ReadOnlySpan<byte> rest = _buffer.AsSpan(0, count); rest.Length > 0;)
        {
            ReadOnlySpan<int> header = MemoryMarshal.Cast<byte, int>(rest[..HeaderBytes]);
            string name = Encoding.UTF8.GetString(rest.Slice(HeaderBytes, header[3]).TrimEnd((byte)0));
            events.Add(new Event(header[0], (Kinds)header[1], header[2], name));
            rest = rest[(HeaderBytes + header[3])..];
        }

        return events;
    }

    public void Dispose() => _source.Dispose();

    [DllImport("libc", EntryPoint = "inotify_init1", SetLastError = true)]
    private static extern int Create(int flags);

    [DllImport("libc", EntryPoint = "inotify_add_watch")]
    private static extern int AddWatch(
        SafeHandle instance, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint mask);

    /// <param name="Watch">The watch of the folder.</param>
    /// <param name="Kind">What has happened.</param>
    /// <param name="Cookie">The same number in both events of a rename.</param>
    /// <param name="Name">The entry; empty for the folder itself.</param>
    internal readonly record struct Event(int Watch, Kinds Kind, int Cookie, string Name);
}
