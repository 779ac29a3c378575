using Microsoft.Extensions.Logging;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Telemetry;
using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Agent.Loop;

/// <summary>
/// Handles the core's events: logs them, updates the metrics, and forwards them to watchers and peer links.
/// </summary>
internal sealed class AgentEventObserver(
    CampaignWatch watch, SwarmTelemetry telemetry, ILogger<AgentEventObserver> logger)
{
    private long _ignored;

    /// <summary>The number of log entries that were ignored.</summary>
    internal long EntriesIgnored => Interlocked.Read(ref _ignored);

    /// <summary>Called when the membership or protocol changes, so that peer links can follow.</summary>
    internal Action? RosterChanged { get; set; }

    /// <summary>Called for each state change of an activity.</summary>
    internal Action<CampaignChange>? ActivityChanged { get; set; }

    /// <summary>Called with the latency of each round that this agent decided, in microseconds.</summary>
    internal Action<long>? RoundDecided { get; set; }

    internal Action? MemberBanned { get; set; }

    /// <summary>Called when a link to a site, or the work on one, has changed.</summary>
    internal Action? SitesChanged { get; set; }

    /// <summary>Called when an archived campaign is back in memory, before its next change.</summary>
    internal Action<CampaignId>? CampaignRestored { get; set; }

    internal Action<AgentEvent.CampaignDeleted>? CampaignDeleted { get; set; }

    internal void OnEvent(AgentEvent agentEvent)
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
            case AgentEvent.SitesChanged:
                SitesChanged?.Invoke();
                break;
            case AgentEvent.CampaignRestored restored:
                CampaignRestored?.Invoke(restored.Campaign);
                break;
            case AgentEvent.CampaignDeleted deleted:
                CampaignDeleted?.Invoke(deleted);
                break;
            case AgentEvent.ViewChanged changed:
                telemetry.ViewChanges.Add(1);
                Log.ViewChanged(logger, changed.View.Epoch, Names(changed.View));
                RosterChanged?.Invoke();
                break;
            case AgentEvent.MemberJoining joining:
                Log.MemberJoining(logger, joining.Member.Key.ToString(), Printable.Of(joining.Member.Endpoint));
                RosterChanged?.Invoke();
                break;
            case AgentEvent.ProtocolChanged changed:
                Log.ProtocolChanged(logger, changed.Protocol);
                RosterChanged?.Invoke();
                break;
            case AgentEvent.RoundDecided decided:
                telemetry.RoundDuration.Record(decided.Micros / 1e6);
                RoundDecided?.Invoke(decided.Micros);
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
                MemberBanned?.Invoke();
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

        ActivityChanged?.Invoke(change);
        Log.ActivityChanged(logger, change);
    }

    private static string Names(MemberView view) => string.Join(' ', view.Members.Select(member => member.Key));
}
