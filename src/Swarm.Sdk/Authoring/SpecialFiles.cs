using System.Runtime.InteropServices;

namespace Swarm.Sdk.Authoring;

/// <summary>Finds pipes, sockets and devices, which .NET takes for files although reading one may never end.</summary>
internal static class SpecialFiles
{
    private const int CurrentFolder = -100;
    private const uint WantsType = 1;

    // The layout of statx is the same on all architectures.
    private const int StatusWords = 128;
    private const int ModeWord = 14;
    private const int TypeBits = 0xF000;
    private const int Folder = 0x4000;
    private const int Regular = 0x8000;

    /// <summary>Whether a path leads to one. <c>/dev/null</c> counts as an empty file.</summary>
    internal static bool Is(string path)
    {
        ushort[] status = new ushort[StatusWords];
        return OperatingSystem.IsLinux() && Statx(CurrentFolder, path, 0, WantsType, status) == 0
            && (status[ModeWord] & TypeBits) is not (Folder or Regular) && RealPaths.Of(path) != "/dev/null";
    }

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int Statx(
        int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mask, [Out] ushort[] status);
}
