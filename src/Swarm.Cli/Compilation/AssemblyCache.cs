using System.Text;
using Swarm.Agent.Platform;
using Swarm.Model;

namespace Swarm.Cli.Compilation;

/// <summary>A private folder of compiler results, which are named after their sources and expire when unused.</summary>
internal sealed class AssemblyCache(string folder, TimeProvider time)
{
    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(90);

    /// <summary>The path for the assembly of these sources, which is another for each build of Swarm.</summary>
    internal string PathOf(IEnumerable<CSharpSource> sources)
    {
        IEnumerable<string> parts = sources.Select(source => $"{source.Path}\0{Digest.Of(source.Content)}")
            .Prepend(AssemblyFile.BuildOfSwarm());
        string key = Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', parts))).ToString();
        return Path.Combine(folder, $"{key[^32..]}.dll");
    }

    /// <summary>Whether an entry exists. If so, its lifetime begins again.</summary>
    internal bool TryUse(string path)
    {
        if (new FileInfo(path) is not { Exists: true, Length: > 0 })
        {
            return false;
        }

        try
        {
            File.SetLastWriteTimeUtc(path, time.GetUtcNow().UtcDateTime);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // It has just expired, or the home folder is read-only on this host.
            return File.Exists(path);
        }
    }

    /// <summary>Creates the folder, deletes the expired entries, and returns the folder.</summary>
    internal DirectoryInfo Prepare()
    {
        OwnerOnly.CreateFolder(folder);
        DirectoryInfo cache = new(folder);
        DateTime oldest = time.GetUtcNow().UtcDateTime - s_lifetime;
        foreach (FileInfo unused in cache.GetFiles().Where(one => one.LastWriteTimeUtc < oldest))
        {
            unused.Delete();
        }

        return cache;
    }

    /// <summary>Stores an entry, of which neither another command nor a power cut can expose a part.</summary>
    /// <exception cref="HostConfigurationException">The folder cannot be written.</exception>
    internal async Task StoreAsync(string path, byte[] content)
    {
        try
        {
            Prepare();
            await DurableFile.ReplaceAsync(path, file => file.WriteAsync(content).AsTask());
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"Compiling needs a writable folder ({refused.Message.TrimEnd('.')}). Set XDG_DATA_HOME to one.",
                refused);
        }
    }
}
