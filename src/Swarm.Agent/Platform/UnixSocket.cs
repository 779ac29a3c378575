using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>A blocking Unix stream socket. It starts faster than .NET's, and its path may have any length.</summary>
internal sealed class UnixSocket(int descriptor) : IDisposable
{
    private const byte Family = 1;
    private const int StreamType = 1;
    private const int Backlog = 16;
    private const int Sending = 1;
    private const int BothWays = 2;
    private const int DoNotWait = 0x40;
    private const int NoSignal = 0x4000;

    private readonly SafeFileHandle _handle = new(descriptor, ownsHandle: true);

    internal int Descriptor { get; } = descriptor;

    /// <param name="path">The socket's file.</param>
    /// <param name="isPrivate">Whether only this account can connect, whatever the mode of the folder.</param>
    /// <exception cref="IOException">The file system has no sockets, or no room.</exception>
    internal static UnixSocket Listen(string path, bool isPrivate = false) => Open(path, (handle, address) =>
    {
        if (isPrivate)
        {
            // Linux creates the file with the socket's mode.
            File.SetUnixFileMode(handle, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return Bind(handle, address, address.Length) == 0 && Listen(handle, Backlog) == 0;
    });

    /// <exception cref="IOException">No process listens there.</exception>
    internal static UnixSocket Connect(string path) =>
        Open(path, (handle, address) => Connect(handle, address, address.Length) == 0);

    /// <summary>Creates the two ends of a connection.</summary>
    /// <exception cref="IOException">No file descriptor is available.</exception>
    internal static (UnixSocket, UnixSocket) Pair()
    {
        int[] ends = CreateEnds();
        return (new(ends[0]), new(ends[1]));
    }

    /// <summary>The same as sockets of .NET, which can be awaited.</summary>
    /// <inheritdoc cref="Pair" path="/exception"/>
    internal static (Socket, Socket) AsyncPair()
    {
        int[] ends = CreateEnds();
        return (new(new SafeSocketHandle(ends[0], true)), new(new SafeSocketHandle(ends[1], true)));
    }

    public void Dispose() => _handle.Dispose();

    /// <summary>Waits for a connection; null after <see cref="Shut"/>.</summary>
    internal UnixSocket? Accept()
    {
        int accepted;
        do
        {
            accepted = Accept(_handle, 0, 0, Libc.CloseOnExec);
        }
        while (WasInterrupted(accepted));
        return accepted < 0 ? null : new UnixSocket(accepted);
    }

    /// <summary>Waits for some bytes; 0 at the end of the connection.</summary>
    internal int Receive(Span<byte> buffer)
    {
        nint count;
        do
        {
            count = Receive(_handle, ref buffer[0], buffer.Length, 0);
        }
        while (WasInterrupted(count));
        return Math.Max(0, (int)count);
    }

    /// <summary>Sends bytes. A failure ends the connection, which the receiving thread then reports.</summary>
    /// <returns>How many are left because the peer does not read; 0 if it <paramref name="mayWait"/>.</returns>
    internal int Send(Span<byte> bytes, bool mayWait = true)
    {
        while (!bytes.IsEmpty)
        {
            nint count = Send(_handle, ref bytes[0], bytes.Length, NoSignal | (mayWait ? 0 : DoNotWait));
            if (count < 0 && Marshal.GetLastPInvokeError() == Libc.TryAgain)
            {
                return bytes.Length;
            }

            if (count < 0 && !WasInterrupted(count))
            {
                Shut();
                break;
            }

            bytes = bytes[Math.Max(0, (int)count)..];
        }

        return 0;
    }

    /// <summary>Wakes the threads that wait at either end, or only at the other one.</summary>
    internal void Shut(bool keepsReceiving = false) => _ = Shutdown(_handle, keepsReceiving ? Sending : BothWays);

    private static int[] CreateEnds()
    {
        int[] ends = new int[2];
        return CreatePair(Family, StreamType | Libc.CloseOnExec, 0, ends) == 0
            ? ends : throw Libc.Failure("socketpair");
    }

    private static bool WasInterrupted(nint result) => result < 0 && Marshal.GetLastPInvokeError() == Libc.Interrupted;

    // An address holds only 107 bytes, so it names the folder by a descriptor.
    private static UnixSocket Open(string path, Func<SafeFileHandle, byte[], bool> attach)
    {
        int folder = Libc.Open(Path.GetDirectoryName(path)!, Libc.ReadOnly | Libc.CloseOnExec);
        byte[] address = [Family, 0, .. Encoding.UTF8.GetBytes($"/proc/self/fd/{folder}/{Path.GetFileName(path)}\0")];
        UnixSocket socket = new(Create(Family, StreamType | Libc.CloseOnExec, 0));
        IOException? failure = attach(socket._handle, address) ? null : Libc.Failure($"socket '{path}'");
        _ = Libc.Close(folder);
        if (failure is not null)
        {
            socket.Dispose();
            throw failure;
        }

        return socket;
    }

    [DllImport("libc", EntryPoint = "socket")]
    private static extern int Create(int family, int type, int protocol);

    [DllImport("libc", EntryPoint = "socketpair", SetLastError = true)]
    private static extern int CreatePair(int family, int type, int protocol, [Out] int[] ends);

    [DllImport("libc", EntryPoint = "bind", SetLastError = true)]
    private static extern int Bind(SafeFileHandle socket, byte[] address, int length);

    [DllImport("libc", EntryPoint = "listen", SetLastError = true)]
    private static extern int Listen(SafeFileHandle socket, int backlog);

    [DllImport("libc", EntryPoint = "connect", SetLastError = true)]
    private static extern int Connect(SafeFileHandle socket, byte[] address, int length);

    [DllImport("libc", EntryPoint = "accept4", SetLastError = true)]
    private static extern int Accept(SafeFileHandle socket, nint address, nint length, int flags);

    [DllImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static extern nint Receive(SafeFileHandle socket, ref byte buffer, nint count, int flags);

    [DllImport("libc", EntryPoint = "send", SetLastError = true)]
    private static extern nint Send(SafeFileHandle socket, ref byte buffer, nint count, int flags);

    [DllImport("libc", EntryPoint = "shutdown")]
    private static extern int Shutdown(SafeFileHandle socket, int how);
}
