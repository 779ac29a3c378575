using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Marks uploaded blobs that are too large for the broker and may exist only here and at one other agent. A marker file
/// protects each across restarts, until a campaign refers to it or a day has passed.
/// </summary>
internal sealed class UploadMarks(AgentFolders folders, TimeProvider time)
{
    private static readonly TimeSpan s_maxAge = TimeSpan.FromDays(1);

    /// <summary>Creates or refreshes a mark.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void Add(Digest digest)
    {
        string path = PathOf(digest);
        try
        {
            Directory.CreateDirectory(folders.Uploads);

            // Attempts that are preempted together may mark the same content at once.
            using SafeFileHandle mark = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Write);
            File.SetLastWriteTimeUtc(mark, time.GetUtcNow().UtcDateTime);
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    /// <summary>Deletes a mark that was made before a time.</summary>
    internal void Remove(Digest digest, DateTimeOffset before)
    {
        if (new FileInfo(PathOf(digest)) is { Exists: true } mark && mark.LastWriteTimeUtc <= before.UtcDateTime)
        {
            mark.Delete();
        }
    }

    /// <summary>The marked blobs and the age of each mark.</summary>
    internal IReadOnlyDictionary<Digest, TimeSpan> Read()
    {
        Dictionary<Digest, TimeSpan> marked = [];
        if (Directory.Exists(folders.Uploads))
        {
            foreach (FileInfo file in new DirectoryInfo(folders.Uploads).EnumerateFiles())
            {
                if (Digest.TryParse(file.Name, out Digest digest))
                {
                    marked[digest] = time.GetUtcNow().UtcDateTime - file.LastWriteTimeUtc;
                }
            }
        }

        return marked;
    }

    /// <summary>Deletes obsolete marks and returns the rest.</summary>
    /// <param name="needed">
    /// The blobs of unfinished campaigns, whose retention the log now governs. Finished campaigns do not count, because
    /// a new one may bundle the same blob.
    /// </param>
    internal IEnumerable<Digest> Prune(IReadOnlySet<Digest> needed)
    {
        foreach ((Digest digest, TimeSpan age) in Read())
        {
            if (age > s_maxAge || needed.Contains(digest))
            {
                File.Delete(PathOf(digest));
            }
            else
            {
                yield return digest;
            }
        }
    }

    internal string PathOf(Digest digest) => Path.Combine(folders.Uploads, digest.ToString());
}
