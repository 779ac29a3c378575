using Microsoft.Extensions.Logging;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Runtime;
using Swarm.Agent.Telemetry;
using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Agent.Loop;

/// <summary>
/// Handles the core's events: logs them, updates the metrics, and forwards them to watchers and listeners.
/// </summary>
internal sealed class AgentEventObserver(
    CampaignWatch watch,
    IEnumerable<IAgentEventListener> listeners,
    SwarmTelemetry telemetry,
    ILogger<AgentEventObserver> logger)
{
    private readonly IAgentEventListener[] _listeners = [.. listeners];
    private long _ignored;

    /// <summary>The number of log entries that were ignored.</summary>
    internal long EntriesIgnored => Interlocked.Read(ref _ignored);

    internal void OnEvent(AgentEvent agentEvent)
    {
        Record(agentEvent);
        foreach (IAgentEventListener listener in _listeners)
        {
            listener.OnEvent(agentEvent);
        }
    }

    private void Record(AgentEvent agentEvent)
    {
        switch (agentEvent)
        {
            case AgentEvent.CampaignAccepted accepted:
                watch.Begin(accepted.Graph);
                watch.Add(accepted.Change);
                Log.CampaignAccepted(
                    logger, accepted.Graph.Id, Printable.Of(accepted.Graph.Name), accepted.Graph.Activities.Count);
                break;
            case AgentEvent.CampaignGrown grown:
                watch.Grow(grown.Graph);
                break;
            case AgentEvent.CampaignChanged changed:
                watch.Add(changed.Change);
                OnChange(changed.Change);
                break;
            case AgentEvent.UsageReported usage:
                watch.Add(usage);
                break;
            case AgentEvent.SitesChanged or AgentEvent.CampaignRestored or AgentEvent.CampaignDeleted:
                break;
            case AgentEvent.ViewChanged changed:
                telemetry.ViewChanges.Add(1);
                Log.ViewChanged(logger, changed.View.Epoch, Names(changed.View));
                break;
            case AgentEvent.MemberJoining joining:
                Log.MemberJoining(logger, joining.Member.Key.ToString(), Printable.Of(joining.Member.Endpoint));
                break;
            case AgentEvent.ProtocolChanged changed:
                Log.ProtocolChanged(logger, changed.Protocol);
                break;
            case AgentEvent.RoundDecided decided:
                telemetry.RoundDuration.Record(decided.Micros / 1e6);
                SwarmTelemetry.Decided(decided.Slot, decided.Items, decided.Micros);
                Log.RoundDecided(logger, decided.Slot, decided.Ballot, decided.Items, decided.Micros);
                break;
            case AgentEvent.RoundTimedOut late:
                telemetry.RoundTimeouts.Add(1);
                Log.RoundTimedOut(logger, late.Slot, late.Ballot);
                break;
            case AgentEvent.RingsInstalled installed:
                Log.RingsInstalled(
                    logger, installed.Rings.Epoch, installed.Rings.Generation, installed.Rings.Diameter,
                    installed.Rings.Bound);
                break;
            default:
                OnProblem(agentEvent);
                break;
        }
    }

    private void OnProblem(AgentEvent agentEvent)
    {
        switch (agentEvent)
        {
            case AgentEvent.EntryIgnored ignored:
                Interlocked.Increment(ref _ignored);
                telemetry.EntriesIgnored.Add(1);
                Log.EntryIgnored(logger, ignored.Sequence, ignored.Author, ignored.Why);
                break;
            case AgentEvent.ResultRefused refused:
                Log.ResultRefused(logger, refused.Activity, refused.Attempt, ErrorCode.StaleFence);
                break;
            case AgentEvent.PeerMisbehaved misbehaved:
                telemetry.PeersMisbehaved.Add(1);
                Log.PeerMisbehaved(logger, misbehaved.Peer.ToString(), misbehaved.Why);
                break;
            case AgentEvent.MemberBanned barred:
                Log.MemberBarred(
                    logger, barred.Proof.First.Voter.ToString(), barred.Proof.First.Slot, barred.Proof.First.Ballot);
                break;
            case AgentEvent.ShareExceeded { Violation: var violation }:
                telemetry.PeersMisbehaved.Add(1);
                Log.ShareExceeded(logger, violation.Proposer.Agent, violation.Ignored, violation.Slot);
                break;
            case AgentEvent.OverlayDataRejected doubted:
                Log.OverlayDoubted(logger, doubted.Member.ToString(), doubted.Why);
                break;
            case AgentEvent.AppendRefused refused:
                Log.AppendRefused(logger, refused.Code, Printable.Of(refused.Message));
                break;
            default:
                throw Invariant.Unreachable(agentEvent);
        }
    }

    private void OnChange(CampaignChange change)
    {
        if (change.Activity < 0)
        {
            Log.CampaignChanged(logger, change.Campaign, change.State);
            return;
        }

        if (change.State.IsFinal())
        {
            telemetry.ActivitiesEnded.Add(1, new KeyValuePair<string, object?>("outcome", change.State.ToString()));
            telemetry.ActivityDuration.Record((change.Figures?.RunMicros ?? 0) / 1e6);
        }

        Log.ActivityChanged(logger, change);
    }

    private static string Names(MemberView view) => string.Join(' ', view.Members.Select(member => member.Key));
}
