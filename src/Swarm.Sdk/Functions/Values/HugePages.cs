using System.Runtime.InteropServices;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Asks Linux for transparent huge pages. Page faults are most of the time of filling a new array.</summary>
internal static class HugePages
{
    private const long PageBytes = 2 << 20;
    private const int HugePageAdvice = 14;

    /// <summary>Advises them for the whole pages within a numeric array. The kernel may decline.</summary>
    internal static void Advise(Array array, long sizeBytes)
    {
        if (sizeBytes < 2 * PageBytes || !OperatingSystem.IsLinux())
        {
            return;
        }

        GCHandle pinned = GCHandle.Alloc(array, GCHandleType.Pinned);
        long address = pinned.AddrOfPinnedObject();
        (long start, long end) = ((address + PageBytes - 1) & -PageBytes, (address + sizeBytes) & -PageBytes);
        _ = AdviseKernel((nint)start, (nuint)(end - start), HugePageAdvice);
        pinned.Free();
    }

    [DllImport("libc", EntryPoint = "madvise")]
    private static extern int AdviseKernel(nint address, nuint length, int advice);
}
