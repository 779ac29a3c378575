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
    private readonly HashSet<AgentId> _peers = [];

    internal void OnPath(AgentInput.PathChanged path) =>
        _ = path.Via is null ? _peers.Add(path.To) : _peers.Remove(path.To);

    /// <summary>A run's result, with an outage in place of the loss of an input that such a member has.</summary>
    internal RunResult Amend(RunResult result, AgentId self)
    {
        if (_peers.Count == 0 || state.Views.Protocol < ProtocolVersion.Waits
            || state.Ledger.Find(result.Activity.Campaign) is not { Hosted: not { CanRunAtHome: true } })
        {
            return result;
        }

        Member? source = result.Outcome switch
        {
            ActivityOutcome.Released { Code: ErrorCode.InputMissing, MissingProducer: >= 0 and var producer } =>
                HolderOf(result.Activity with { Index = producer }),
            { Outage: { Kind: OutageKind.Agent, Name: var place } } =>
                state.View.MembersAt(Placement.Parse(place)).FirstOrDefault(member => _peers.Contains(member.Agent)),
            _ => null,
        };
        if (source is null)
        {
            return result with
            {
                Lost = result.Lost?.Where(lost => HolderOf(result.Activity with { Index = lost.Producer }) is null)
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

    // Null unless the producer's agent is such a member.
    private Member? HolderOf(ActivityId producer) =>
        state.Ledger.Find(producer.Campaign)?.Activities[producer.Index].Holder.Agent is { } holder
        && _peers.Contains(holder) ? state.View.Find(holder) : null;
}
