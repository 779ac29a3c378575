using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.DataLocation;

/// <summary>
/// The members to which this agent has no path. Their data is not lost, so its reader is treated as one whose server
/// is down: other agents try it, and then it waits.
/// </summary>
internal sealed class UnreachableHolders(ReplicatedState state)
{
    // A lookup that began without a path can end after its return, and the peer's own path may return later.
    private const long AftermathMicros = 10_000_000;

    // When each one's path returned; null while there is none.
    private readonly Dictionary<AgentId, Instant?> _peers = [];

    internal void OnPath(AgentInput.PathChanged path, Instant now)
    {
        Expire(now);
        if (path.Via is null || _peers.ContainsKey(path.To))
        {
            _peers[path.To] = path.Via is null ? null : _peers[path.To] ?? now;
        }
    }

    /// <summary>A run's result, with an outage in place of the loss of an input that such a member has.</summary>
    internal RunResult Amend(RunResult result, AgentId self, Instant now)
    {
        Expire(now);
        if (_peers.Count == 0 || state.Views.Protocol < ProtocolVersion.Waits
            || state.Ledger.Find(result.Activity.Campaign) is not { Hosted: not { CanRunAtHome: true } })
        {
            return result;
        }

        Member? source = result.Outcome switch
        {
            ActivityOutcome.Released { Code: ErrorCode.InputMissing, MissingProducer: >= 0 and var producer }
                when result.Lost?.Any(lost => lost.Producer == producer && lost.IsDenied) != true =>
                HolderOf(result.Activity with { Index = producer }),
            { Outage: { Kind: OutageKind.Agent, Name: var place } } =>
                state.View.MembersAt(Placement.Parse(place)).FirstOrDefault(one => _peers.ContainsKey(one.Agent)),
            _ => null,
        };
        if (source is null)
        {
            return result with
            {
                Lost = result.Lost?.Where(
                    lost => lost.IsDenied || HolderOf(result.Activity with { Index = lost.Producer }) is null)
                    .ToArray(),
            };
        }

        string why = $"it has an input, and agent '{self}' cannot reach it; open a port between them, or set "
            + "'peers.forward: true' at a member that reaches both";
        return result with
        {
            Lost = null,
            Outcome = new ActivityOutcome.Failed(ErrorCode.PeerUnreachable, why, RunFigures.None)
            {
                Outage = new Outage(OutageKind.Server, $"a path to agent '{source.Agent}'", IsConfirmed: true),
            },
        };
    }

    private void Expire(Instant now)
    {
        foreach ((AgentId peer, Instant? returned) in _peers)
        {
            if (now.Since(returned ?? now) > AftermathMicros)
            {
                _peers.Remove(peer);
            }
        }
    }

    // Null unless the producer's agent is such a member.
    private Member? HolderOf(ActivityId producer) =>
        state.Ledger.Find(producer.Campaign)?.Activities[producer.Index].Holder.Agent is { } holder
        && _peers.ContainsKey(holder) ? state.View.Find(holder) : null;
}
