using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>The temporary folder with the files of awaited values, which lasts as long as the program.</summary>
internal static class AwaitedFiles
{
    private static readonly System.Collections.Concurrent.ConcurrentDictionary<string, bool> s_campaigns = [];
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
        if (s_campaigns.TryAdd(campaign, true))
        {
            GeneratedFiles.CreatePrivate(AgentLocator.Default.StateRoot);
            GeneratedFiles.CreatePrivate(Root);
            RemoveOf(campaign);
            AppDomain.CurrentDomain.ProcessExit += (_, _) => RemoveOf(campaign);
        }

        return Path.Combine(folder, key);
    }

    /// <summary>Removes the files that the program of an open campaign has read.</summary>
    internal static void RemoveOf(string campaign)
    {
        if (new DirectoryInfo(Path.Combine(Root, Path.GetFileName(campaign))) is { Exists: true } folder)
        {
            folder.Delete(recursive: true);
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

    private static string PrefixFor(string pipe) => $"swarm-values-{Digest.Of(Encoding.UTF8.GetBytes(pipe)).Short}-";
}
