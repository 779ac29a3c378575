using Swarm.Formats.Pegasus.Outputs;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>
/// A planned workflow. As in Pegasus, its jobs are fixed, and each run reads the inputs and programs as they are then.
/// </summary>
/// <param name="Braindump">Its description.</param>
/// <param name="Campaign">Its activities.</param>
/// <param name="Files">The local files that they read.</param>
/// <param name="Outputs">The places of their outputs.</param>
internal sealed record StoredPlan(
    Dictionary<string, string> Braindump,
    MaskedCampaign Campaign,
    IReadOnlyList<StoredPlan.Input> Files,
    OutputPlan Outputs)
{
    private const int MaxNamed = 20;

    /// <summary>A new campaign with the current content of the local files.</summary>
    /// <param name="planned">The restored campaign.</param>
    /// <param name="cancellationToken">Cancels the hashing.</param>
    /// <exception cref="FileNotFoundException">Some files are missing, unreadable or wrong.</exception>
    internal FrozenCampaign Freeze(CampaignGraph planned, CancellationToken cancellationToken)
    {
        BundledFiles hasher = new(cancellationToken);
        List<LocalFile> files = [];
        List<string> problems = [];
        foreach (IGrouping<string, Input> same in Files.GroupBy(file => file.FullPath))
        {
            try
            {
                CarriedFile found = hasher.Hash(same.Key);
                files.AddRange(same.Select(file => new LocalFile(same.Key, found with { Path = file.Name })));
                if (same.First().Sha256 is { } expected && expected != $"{found.Digest}")
                {
                    problems.Add($"'{same.Key}' has the checksum {found.Digest}, not {expected}");
                }
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                problems.Add($"'{same.Key}' {(Path.Exists(same.Key) ? "cannot be read" : "does not exist")}");
            }
        }

        if (problems.Count > 0)
        {
            throw new FileNotFoundException(
                $"{problems.Count} file(s) could not be staged in, so no job was started. Restore them:\n  "
                + string.Join("\n  ", problems.Take(MaxNamed)));
        }

        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.New(), planned.Name, planned.Activities, [.. files.Select(one => one.Carried)],
            planned.Settings);
        return new FrozenCampaign(graph, CampaignBytes.Encode(graph), files);
    }

    /// <summary>A local file, with its name in the campaign and the checksum that it must have, if any.</summary>
    internal sealed record Input(string Name, string FullPath, string? Sha256);
}
