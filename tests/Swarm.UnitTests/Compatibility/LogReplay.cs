using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.UnitTests.Core;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>Applies encoded entries, and keeps the archive and the changes of campaigns as an agent does.</summary>
internal sealed class LogReplay
{
    private readonly Dictionary<ArchiveLocation, V1.SavedCampaign> _archive = [];
    private readonly List<CampaignChange> _changes = [];
    private readonly ApplyResult _result = new();

    internal ReplicatedState State { get; } = new LogBuilder().State;

    internal IReadOnlyList<CampaignChange> ChangesOf(CampaignId id) => _changes.FindAll(one => one.Campaign == id);

    /// <returns>The snapshot that the entry caused, or null.</returns>
    internal EncodedSnapshot? Apply(V1.RecordedStep step)
    {
        AgentInput.LogEntryRead entry = (AgentInput.LogEntryRead)InputCodec.Read(step);
        CampaignImage[] needed =
        [
            .. State.Ledger.Archive.NeededBy(entry.Event)
                .Select(header => SavedCampaignCodec.ReadImage(_archive[header.Location])),
        ];
        State.Apply(entry with { Archived = needed }, _result);
        _changes.AddRange(_result.Changes);
        foreach (AgentEvent.UsageReported usage in _result.Usage)
        {
            if (_changes.FindLastIndex(usage.BelongsTo) is >= 0 and int at)
            {
                _changes[at] = _changes[at] with { Figures = usage.Used };
            }
        }

        if (_result.Snapshot is not { } taken)
        {
            return null;
        }

        EncodedSnapshot snapshot = EncodedSnapshot.Of(taken.Image, taken.Archived, ChangesOf);
        foreach ((int index, V1.SavedCampaign campaign) in snapshot.ArchivedCampaigns.Index())
        {
            _archive[new ArchiveLocation(entry.Sequence, index)] = campaign;
        }

        return snapshot;
    }
}
