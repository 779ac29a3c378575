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
            throw StagingEndedException.BadInput(
                StatusCause.ChangedInput,
                $"'{Printable.Of(path, 300)}' has changed since this campaign first read it (by its size or time), and "
                + "its results could mix two versions; run the campaign file again with --resume");
        }
    }

    /// <summary>Lists the user's files again that a program has read in place, once it has ended.</summary>
    /// <exception cref="StagingEndedException">One has changed.</exception>
    internal static async Task RequireUserFilesUnchangedAsync(
        ActivitySpec spec, InputPlanner planner, CancellationToken cancellationToken)
    {
        foreach (ActivityInput input in spec.Environment.ContainsKey(UserPaths.InPlaceVariable) ? spec.Inputs : [])
        {
            if (input is { IsReadOnly: true, Mirrors.Count: 0, Ref: DataRef.Uri { Scheme: "file" } })
            {
                await planner.PlanAsync(input, cancellationToken);
            }
        }
    }

    /// <summary>The path of a file that has changed in an input marked as read-only; null if there is none.</summary>
    /// <param name="spec">The activity.</param>
    /// <param name="plans">The files of each input as they were staged; none for a job that was reattached.</param>
    internal static string? FindChanged(ActivitySpec spec, IReadOnlyList<IReadOnlyList<PlannedFile>> plans) =>
        plans.Where((_, i) => spec.Inputs[i].IsReadOnly).SelectMany(plan => plan)
            .FirstOrDefault(file => file.LocalPath is not null && !file.IsSourceUnchanged())?.LocalPath;

    private static string DigestOf(IEnumerable<string> texts) =>
        Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', texts.Order(StringComparer.Ordinal)))).ToString();
}
