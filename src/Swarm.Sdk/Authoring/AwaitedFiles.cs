using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>The temporary folder with the files of awaited values, which lasts as long as the program.</summary>
internal static class AwaitedFiles
{
    // Each run of a program holds a shared lock, since two runs may use the folder of their campaign at once.
    private static readonly Dictionary<string, FileStream?> s_campaigns = [];
    private static readonly Lazy<string> s_folder = new(() =>
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory(
            PrefixFor(Environment.GetEnvironmentVariable(CampaignNotice.PipeVariable) ?? ""));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Delete(recursive: true);
        return folder.FullName;
    });

    internal static string Folder => s_folder.Value;

    internal static bool Contains(string path) => (s_folder.IsValueCreated && RefPath.IsWithin(path, Folder))
        || RefPath.IsWithin(path, Root);

    // No agent's name starts with a dot.
    private static string Root => Path.Combine(AgentLocator.Default.StateRoot, ".awaited");

    /// <summary>
    /// The folder for one reading of an open campaign. Its path is the same in a replay, because a step may get it.
    /// </summary>
    internal static string FolderFor(string campaign, string key)
    {
        string folder = Path.Combine(Root, campaign);
        lock (s_campaigns)
        {
            if (!s_campaigns.ContainsKey(campaign))
            {
                GeneratedFiles.CreatePrivate(AgentLocator.Default.StateRoot);
                GeneratedFiles.CreatePrivate(Root);
                RemoveOf(campaign);
                s_campaigns[campaign] = TryLock(Directory.CreateDirectory(folder).FullName, FileShare.Read);
                AppDomain.CurrentDomain.ProcessExit += (_, _) => RemoveOf(campaign);
            }
        }

        return Path.Combine(folder, key);
    }

    /// <summary>Removes the files that an open campaign's program has read, unless another run uses them.</summary>
    internal static void RemoveOf(string campaign)
    {
        lock (s_campaigns)
        {
            s_campaigns.GetValueOrDefault(campaign)?.Dispose();
        }

        string folder = Path.Combine(Root, Path.GetFileName(campaign));
        using FileStream? alone = TryLock(folder, FileShare.None);
        try
        {
            if (alone is not null)
            {
                Directory.Delete(folder, recursive: true);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // NFS keeps the open lock, and with it the folder, which is empty otherwise.
        }
    }

    /// <summary>Deletes the folder of a program that was killed or has crashed, by its command's socket.</summary>
    internal static void RemoveFor(string pipe)
    {
        try
        {
            foreach (string folder in Directory.GetDirectories(Path.GetTempPath(), $"{PrefixFor(pipe)}*"))
            {
                Directory.Delete(folder, recursive: true);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The host's own clean-up of temporary files has to do.
        }
    }

    // NFS grants an exclusive lock only to a writer, and a shared one only to a reader.
    private static FileStream? TryLock(string folder, FileShare share)
    {
        try
        {
            FileAccess access = share == FileShare.None ? FileAccess.ReadWrite : FileAccess.Read;
            return new FileStream(Path.Combine(folder, "lock"), FileMode.OpenOrCreate, access, share);
        }
        catch (Exception taken) when (taken is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string PrefixFor(string pipe) => $"swarm-values-{Digest.Of(Encoding.UTF8.GetBytes(pipe)).Short}-";
}
