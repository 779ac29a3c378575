using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Health;

/// <summary>Finds the triggers with failed campaigns. It reads only the part of the catalog that has changed.</summary>
internal sealed class FailedSetCheck
{
    private readonly Dictionary<CampaignId, CampaignHeader> _failed = [];
    private readonly Lock _gate = new();
    private HeaderList? _read;

    internal V1.HealthFinding[] Run(IEnumerable<TriggerRecord> triggers, HeaderList headers)
    {
        lock (_gate)
        {
            Update(headers);
            return
            [
                .. from trigger in triggers
                   let name = trigger.Terms.Name
                   let failed = _failed.Values.Where(header => TriggerQueries.HasStarted(trigger, header)).ToArray()
                   where failed.Length > 0
                   select HealthFindings.Problem(
                       HealthFindings.DataSet,
                       name,
                       $"{failed.Length} of the {trigger.Fired} campaigns of trigger '{name}' failed",
                       $"see 'swarm campaign show {failed.MaxBy(header => header.Accepted)!.Id}', then run "
                       + $"'swarm trigger retry {name}', or delete them with 'swarm campaign delete'"),
            ];
        }
    }

    private void Update(HeaderList headers)
    {
        foreach (CampaignId dropped in _read is null ? [] : headers.DroppedSince(_read))
        {
            _failed.Remove(dropped);
        }

        foreach (CampaignHeader header in headers.ChangedSince(_read))
        {
            _failed.Remove(header.Id);
            if (header is { State: ActivityState.Failed, IsDeleted: false })
            {
                _failed.Add(header.Id, header);
            }
        }

        _read = headers;
    }
}
