using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Simulation;

/// <summary>Formats the inputs and effects of a core as single lines.</summary>
internal static class TraceFormat
{
    private const int MaxItems = 8;

    internal static string Of(AgentInput input) => input switch
    {
        AgentInput.Tick => "tick",
        AgentInput.Idle => "idle",
        AgentInput.CaughtUp => "caught up with the log",
        AgentInput.Peer peer => $"{peer.From} sends: {Of(peer.Message)}",
        AgentInput.LogEntryRead entry => $"entry {entry.Sequence} of {entry.Author}: {Of(entry.Event)}",
        AgentInput.AppendCompleted answered => $"append {answered.Number}: {answered.Outcome}",
        AgentInput.RingsComputed { Finding: var finding } =>
            $"{Of(finding.Proposal)} of {finding.By}: {finding.Diameter} us measured {finding.Problem}",
        AgentInput.RunAdvanced run => $"{Of(run.Report)}",
        AgentInput.RunEnded run => $"{Of(run.Result)}",
        AgentInput.Operator command => $"operator command: {command.Command}",
        _ => input.ToString(),
    };

    internal static string Of(Effect effect) => effect switch
    {
        Effect.Append append => $"append {append.Number}: {Of(append.Event)}",
        Effect.Run run => $"run {run.Order.Activity}#{run.Order.Attempt}",
        Effect.Prefetch prefetch => $"prefetch {prefetch.Order.Activity}#{prefetch.Order.Attempt}",
        Effect.Cancel cancel => $"cancel {cancel.Activity}#{cancel.Attempt}: {cancel.Reason}",
        Effect.Publish publish => $"publish {publish.Activity}#{publish.Attempt}",
        Effect.Discard discard => $"discard {discard.Activity}#{discard.Attempt}",
        Effect.Observe { Event: AgentEvent.ViewChanged changed } => $"see view {Of(changed.View)}",
        Effect.Observe { Event: AgentEvent.MemberJoining joining } => $"see {joining.Member.Key} join",
        Effect.Observe { Event: AgentEvent.CampaignAccepted accepted } => $"see campaign {accepted.Graph.Id} accepted",
        Effect.Observe { Event: AgentEvent.CampaignChanged changed } => $"see {Of(changed.Change)}",
        Effect.ComputeRings compute =>
            compute.Task.Proposal is { } proposal ? $"evaluate {Of(proposal)}" : "search for better rings",
        Effect.Observe { Event: AgentEvent.RingsInstalled installed } => $"see {Of(installed.Rings)} installed",
        Effect.Observe observe => $"see {observe.Event}",
        Effect.Send send => $"send to {send.To}: {Of(send.Message)}",
        _ => effect.ToString(),
    };

    internal static string Of(PeerMessage message) => message switch
    {
        PeerMessage.Heartbeat { Echo: 0 } beat => $"heartbeat {beat.Number}, applied up to {beat.AppliedSequence}",
        PeerMessage.Heartbeat beat => $"reply to heartbeat {beat.Echo}, applied up to {beat.AppliedSequence}",
        PeerMessage.Suspected { Silent: var silent } => $"suspect {string.Join(", ", silent)}",
        PeerMessage.MembershipNews news => $"forward {news.Reports.Count} suspicions and {news.Votes.Count} view votes",
        PeerMessage.BidSubmitted { Bid: var bid, IsPassedOver: var isPassedOver } =>
            $"{(isPassedOver ? "passed over: " : "")}bid {bid.Number} for {bid.Items.Count} in bucket "
            + $"{bid.Epoch}.{bid.Bucket}, room for {bid.BudgetMilliCores} millicores, basis {bid.Basis}",
        PeerMessage.Proposal proposal =>
            $"propose {proposal.Slot} in ballot {proposal.Ballot}, basis {proposal.Basis}: {Of(proposal.Batch)}",
        PeerMessage.PreparesCollected collected =>
            $"show {collected.Prepares.Count} prepares of {collected.Batch.Short} for {collected.Slot} in ballot "
            + $"{collected.Ballot}",
        PeerMessage.VoteCast { Vote: var vote } =>
            $"vote {vote.Phase} {vote.Batch.Short} for {vote.Slot} in ballot {vote.Ballot}",
        PeerMessage.BallotChanged { Change: var change } =>
            $"enter ballot {change.Ballot} of {change.Slot}, locked on {change.Lock?.Batch.Short ?? "nothing"}",
        PeerMessage.LatencyReport report => $"report {report.Indexes.Count} latencies",
        PeerMessage.RingsProposed { Rings: var rings } => $"propose {Of(rings)}",
        PeerMessage.RingsVoted { Vote: var vote } => $"vote for rings {vote.Rings.Short}",
        PeerMessage.Gossiped gossip => $"gossip {gossip.Number} of {gossip.Origin}: {Of(gossip.Payload)}",
        PeerMessage.ViewProposed cut => $"vote for view {cut.Vote.Epoch}, {cut.Vote.View.Short}",
        _ => message.ToString(),
    };

    internal static string Of(LogEntry entry) => entry switch
    {
        LogEntry.Founded founded => $"found the swarm at {founded.Endpoint}",
        LogEntry.Joining joining => $"ask to join from {joining.Endpoint}",
        LogEntry.ViewInstalled installed =>
            $"view {Of(installed.View)} by {installed.Evidence.Count} votes, claim {installed.LossClaim}",
        LogEntry.RingsInstalled installed => $"{Of(installed.Rings)} by {installed.Evidence.Count} votes",
        LogEntry.MemberBanned banned => $"{banned.Proof.First.Voter} equivocated in {banned.Proof.First.Slot}",
        LogEntry.LossClaimed claimed => $"loss claim in view {claimed.Epoch}: {string.Join(' ', claimed.Absent)}",
        LogEntry.CampaignSubmitted submitted =>
            $"campaign {submitted.Graph.Id} of {submitted.Graph.Activities.Count} activities",
        LogEntry.Assigned assigned =>
            $"{assigned.Slot} decided in ballot {assigned.Certificate.Ballot} by "
            + $"{assigned.Certificate.Commits.Count} votes: {Of(assigned.Batch)}",
        LogEntry.Running { Runs.Count: 0 } => "no-op",
        LogEntry.Running running => Some(running.Runs, Of),
        LogEntry.Finished finished => Some(finished.Runs, Of),
        _ => entry.ToString(),
    };

    private static string Of(Batch batch) => batch.Items.Count == 0 ? "nothing" : Some(
        batch.Items,
        item => $"{item.Activity}#{item.Attempt} {(item.IsRevocation ? "revoked" : $"to {item.Winner}")}");

    private static string Of(RingProposal rings) =>
        $"rings {rings.Epoch}.{rings.Generation} of diameter {rings.Diameter} us, bound {rings.Bound} us";

    private static string Of(MemberView view) =>
        $"{view.Epoch} ({string.Join(' ', view.Members.Select(member => member.Key))})";

    private static string Of(CampaignChange change) =>
        $"{change.Campaign}{(change.Activity < 0 ? "" : $"/{change.Activity}#{change.Attempt}")} {change.State}"
        + (change.Agent is { } agent ? $" at {agent}" : "") + (change.Message.Length > 0 ? $": {change.Message}" : "");

    private static string Of(RunReport report) => $"{report.Activity}#{report.Attempt} is {report.State}";

    private static string Of(RunResult result) => $"{result.Activity}#{result.Attempt} " + result.Outcome switch
    {
        ActivityOutcome.Succeeded => "succeeded",
        ActivityOutcome.Failed failed => $"failed: {failed.Code} {failed.Message}",
        ActivityOutcome.Released released => $"released: {released.Code} {released.Message}",
    };

    private static string Some<T>(IReadOnlyList<T> items, Func<T, string> format) =>
        string.Join(", ", items.Take(MaxItems).Select(format))
        + (items.Count > MaxItems ? $" and {items.Count - MaxItems} more" : "");
}
