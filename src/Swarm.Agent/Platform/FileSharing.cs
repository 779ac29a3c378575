using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>Duplicates files by the cheapest safe method that the file system supports.</summary>
internal sealed class FileSharing
{
    private const int AlreadyExists = 17;

    /// <summary>
    /// Whether tasks run as root, which ignores file modes and could modify a blob through a hard link.
    /// </summary>
    internal static bool IgnoresModes { get; } = Environment.IsPrivilegedProcess;

    // Cleared at the first failure, because the agent's root is on one file system.
    private volatile bool _canClone = true;
    private volatile bool _hasCloned;

    /// <summary>Whether files are shared by reflink. Until that is known, it clones a file into a folder.</summary>
    internal bool UsesReflinks(string sample, string folder)
    {
        if (_canClone && !_hasCloned)
        {
            string probe = Path.Combine(folder, $"probe-{Guid.NewGuid():N}");
            _hasCloned = TryClone(sample, probe);
            File.Delete(probe);
        }

        return _canClone;
    }

    /// <summary>Creates an independent copy, by reflink if possible.</summary>
    internal async ValueTask CopyAsync(string source, string target, CancellationToken cancellationToken)
    {
        try
        {
            if (TryClone(source, target))
            {
                return;
            }

            // A small file is copied faster than a thread switch.
            if (new FileInfo(source).Length <= SmallFile.MaxBytes)
            {
                File.Copy(source, target);
                return;
            }

            await ChunkedCopy.RunAsync(source, target, cancellationToken);
        }
        catch (IOException failure)
        {
            if (failure.HResult != AlreadyExists)
            {
                File.Delete(target);
            }

            throw DiskFailure.Of(failure, target);
        }
    }

    /// <summary>A reflink, else a hard link, else a copy.</summary>
    /// <returns>Whether it is a hard link.</returns>
    internal async ValueTask<bool> LinkAsync(string source, string target, CancellationToken cancellationToken)
    {
        if (TryClone(source, target))
        {
            return false;
        }

        if (FileCalls.TryLink(source, target))
        {
            return true;
        }

        await CopyAsync(source, target, cancellationToken);
        return false;
    }

    private bool TryClone(string source, string target)
    {
        if (!_canClone)
        {
            return false;
        }

        bool cloned;
        using (SafeFileHandle from = File.OpenHandle(source))
        using (SafeFileHandle to = File.OpenHandle(target, FileMode.CreateNew, FileAccess.Write))
        {
            cloned = FileCalls.TryClone(from, to);
            if (cloned)
            {
                // As a plain copy does.
                File.SetUnixFileMode(to, File.GetUnixFileMode(from));
            }
        }

        if (!cloned)
        {
            File.Delete(target);
            _canClone = false;
        }

        return cloned;
    }
}
