namespace Swarm.Sdk.Wire;

/// <summary>Gives a saved file the mode of a new one, less what the output denies its group and others.</summary>
internal static class SavedModes
{
    private const UnixFileMode OthersRead = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>A file's mode; none on Windows.</summary>
    internal static UnixFileMode Of(string path) =>
        OperatingSystem.IsWindows() ? UnixFileMode.None : File.GetUnixFileMode(path);

    /// <summary>The mode that <see cref="Restrict"/> and <see cref="MakeRunnable"/> give a new file.</summary>
    internal static UnixFileMode For(UnixFileMode fresh, int modeMask, bool isExecutable) =>
        isExecutable ? Runnable(Restricted(fresh, modeMask)) : Restricted(fresh, modeMask);

    internal static void Restrict(string path, int modeMask)
    {
        if (((UnixFileMode)modeMask & OthersRead) == UnixFileMode.None || OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            File.SetUnixFileMode(path, Restricted(Of(path), modeMask));
        }
        catch (Exception unsupported) when (unsupported is IOException or UnauthorizedAccessException)
        {
            // A file system such as FAT has no modes.
        }
    }

    internal static void MakeRunnable(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, Runnable(Of(path)));
        }
    }

    // Those who may not read the file may not write it either.
    private static UnixFileMode Restricted(UnixFileMode mode, int modeMask)
    {
        UnixFileMode readers = (UnixFileMode)modeMask & OthersRead;
        return mode & ~(readers | (UnixFileMode)((int)readers >> 1));
    }

    // Those who may read a program may run it.
    private static UnixFileMode Runnable(UnixFileMode mode) =>
        mode | UnixFileMode.UserExecute | (UnixFileMode)((int)(mode & OthersRead) >> 2);
}
