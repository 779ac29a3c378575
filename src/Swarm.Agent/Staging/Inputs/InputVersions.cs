using System.Text;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Keeps a campaign to one version of each user's file that it reads in place, as if the file had been sent. The first
/// reader records the sizes and modification times; they outlive the agent, which a retry starts again.
/// </summary>
internal static class InputVersions
{
    /// <summary>Checks that a file or folder is as the campaign first read it.</summary>
    /// <exception cref="StagingEndedException">It has changed.</exception>
    internal static void RequireUnchanged(
        AgentFolders folders, CampaignId campaign, string path, IEnumerable<PlannedFile> files)
    {
        string record = Path.Combine(folders.InputVersions, campaign.Text, DigestOf([path]));
        string version = DigestOf(files.Select(file => $"{file.LocalPath} {file.SizeBytes} {file.WrittenNanos}"));
        try
        {
            if (!File.Exists(record))
            {
                DurableFile.Put(record, Encoding.ASCII.GetBytes(version), overwrite: false);
            }
        }
        catch (IOException) when (File.Exists(record))
        {
            // Another reader was first.
        }

        if (File.ReadAllText(record) != version)
        {
            throw StagingEndedException.Failed(
                ErrorCode.BadReference,
                $"'{Printable.Of(path, 300)}' has changed since this campaign first read it, and its results would mix "
                + "two versions; run the campaign file again with --resume");
        }
    }

    private static string DigestOf(IEnumerable<string> texts) =>
        Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', texts.Order(StringComparer.Ordinal)))).ToString();
}
