using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Testbed;

/// <summary>A TAP device, through which the Ethernet frames of a namespace are read and written.</summary>
internal sealed partial class Tap : IDisposable
{
    private const int ReadWriteNonBlocking = 0x802;
    private const int CloseOnExec = 0x80000;
    private const nuint SetInterface = 0x400454ca;
    private const short TapWithoutHeader = 0x1002;
    private const int RequestBytes = 40;
    private const int NameBytes = 16;

    private readonly SafeFileHandle _device;

    private Tap(SafeFileHandle device) => _device = device;

    internal int Descriptor => (int)_device.DangerousGetHandle();

    /// <summary>Creates the interface. The descriptor stays connected when it moves into a namespace.</summary>
    internal static Tap Create(string name)
    {
        SafeFileHandle device = Open("/dev/net/tun", ReadWriteNonBlocking | CloseOnExec);
        Span<byte> request = stackalloc byte[RequestBytes];
        request.Clear();
        Encoding.ASCII.GetBytes(name, request[..(NameBytes - 1)]);
        MemoryMarshal.Write(request[NameBytes..], TapWithoutHeader);
        if (device.IsInvalid || Control(device, SetInterface, ref MemoryMarshal.GetReference(request)) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }

        return new Tap(device);
    }

    /// <summary>Reads the next frame and returns its length, or 0 if there is none.</summary>
    internal int Read(Span<byte> frame) =>
        Math.Max(0, (int)ReadFrame(_device, ref MemoryMarshal.GetReference(frame), (nuint)frame.Length));

    /// <summary>Writes a frame. It is dropped if the queue is full.</summary>
    internal void Write(ReadOnlySpan<byte> frame) =>
        WriteFrame(_device, ref MemoryMarshal.GetReference(frame), (nuint)frame.Length);

    public void Dispose() => _device.Dispose();

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle device, nuint request, ref byte argument);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint ReadFrame(SafeFileHandle device, ref byte frame, nuint size);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteFrame(SafeFileHandle device, ref readonly byte frame, nuint size);
}
