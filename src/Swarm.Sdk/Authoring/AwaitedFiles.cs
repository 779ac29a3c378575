using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>The temporary folder with the files of awaited values, which lasts as long as the program.</summary>
internal static class AwaitedFiles
{
    private static readonly Lazy<string> s_folder = new(() =>
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory(
            PrefixFor(Environment.GetEnvironmentVariable(CampaignNotice.PipeVariable) ?? ""));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Delete(recursive: true);
        return folder.FullName;
    });

    internal static string Folder => s_folder.Value;

    internal static bool Contains(string path) => s_folder.IsValueCreated && RefPath.IsWithin(path, Folder);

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
