using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Archiving changes nothing that a user sees: an id is accepted once, a campaign keeps its last change, and one that
/// an unfinished campaign resumes stays in memory.
/// </summary>
internal sealed class ArchiveChecker
{
    private readonly Dictionary<CampaignId, long> _lastChanges = [];
    private readonly Dictionary<CampaignId, CampaignId> _resumed = [];

    /// <summary>Checks the state after an entry.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        foreach (AgentEvent seen in events)
        {
            if (seen is AgentEvent.CampaignChanged { Change: var change })
            {
                _lastChanges[change.Campaign] = change.Number;
            }
            else if (seen is AgentEvent.CampaignAccepted { Graph: var graph })
            {
                if (!_lastChanges.TryAdd(graph.Id, 1))
                {
                    return $"campaign {graph.Id} is accepted twice";
                }

                if (graph.Settings.ResumeFrom is { } from && queries.HeaderOf(from) is { IsDeleted: false }
                    && queries.Protocol >= ProtocolVersion.CampaignControls)
                {
                    _resumed[graph.Id] = from;
                }
            }
        }

        return entry.Event is LogEntry.SnapshotRequested
            ? queries.Headers.Select(header => Check(header, queries)).FirstOrDefault(wrong => wrong is not null)
            : null;
    }

    private string? Check(CampaignHeader header, CoreQueries queries) =>
        queries.Find(header.Id)!.LastChange != _lastChanges[header.Id] ? $"{header.Id} lost changes in the archive"
        : !header.State.IsFinal() && _resumed.TryGetValue(header.Id, out CampaignId from)
            && queries.HeaderOf(from)!.Location != default && !queries.HeaderOf(from)!.IsDeleted
            ? $"{from} is archived although {header.Id} resumes it"
        : null;
}
