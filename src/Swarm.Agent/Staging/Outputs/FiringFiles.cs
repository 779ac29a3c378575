using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Compares the destinations of a trigger's campaign with what the trigger's other firings have published there. The
/// latest firing's file stays, whichever campaign ends last. It serves one publication, and is not thread-safe.
/// </summary>
/// <param name="trigger">The trigger's name.</param>
/// <param name="own">The campaign that publishes.</param>
/// <param name="headers">The campaigns of the swarm.</param>
/// <param name="owners">Who published each file.</param>
internal sealed class FiringFiles(string trigger, CampaignHeader own, HeaderList headers, FileOwners owners)
{
    private readonly Dictionary<CampaignId, CampaignHeader?> _found = [];

    /// <summary>Whether the file at a real path is that of a later firing.</summary>
    internal bool HasNewer(string path) => FileCalls.Stat(path, follow: false) is { } stat
        && owners.FindOfTrigger(path, stat, trigger, own.Owner) is { } file && IsNewer(file.Owner.Campaign, stat);

    /// <summary>The <see cref="OwnedFile.Original"/> of a file that is about to get a real path.</summary>
    internal (long SizeBytes, long WrittenNanos)? OriginalAt(string path) =>
        FileCalls.Stat(path, follow: false) is not { IsFile: true } stat ? null
        : owners.FindOfTrigger(path, stat, trigger, own.Owner) is { } file ? file.Original
        : (stat.SizeBytes, stat.WrittenNanos);

    /// <summary>The file at a real path if it is that of an earlier firing; otherwise null.</summary>
    internal OwnedFile? FindEarlier(string path) => FileCalls.Stat(path, follow: false) is { } stat
        && owners.FindOfTrigger(path, stat, trigger, own.Owner) is { } file
        && file.Owner.Campaign != own.Id && !IsNewer(file.Owner.Campaign, stat) ? file : null;

    // The numbers begin again when a trigger is removed and added, so they count only for a campaign that is unknown.
    private bool IsNewer(CampaignId other, FileStat stat)
    {
        if (!_found.TryGetValue(other, out CampaignHeader? header))
        {
            header = _found[other] = headers.WithIdPrefix(other.Text).FirstOrDefault(one => one.Id == other);
        }

        return header is not null ? header.Accepted > own.Accepted
            : TriggerFirings.NumberOf(trigger, other) > TriggerFirings.NumberOf(trigger, own.Id)
                && stat.ChangedNanos / 1000 >= own.AcceptedMicros;
    }
}
