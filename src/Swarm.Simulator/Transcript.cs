using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation;

/// <summary>Writes a readable trace of a run: log entries, events and, optionally, peer messages.</summary>
/// <param name="write">Receives each line.</param>
/// <param name="includesMessages">Whether to include peer messages.</param>
internal sealed class Transcript(Action<string> write, bool includesMessages)
{
    private string _lastMessage = "";

    internal void Note(long now, string what) => Line(now, $"-- {what}");

    internal void Stored(long now, AgentInput.LogEntryRead entry) =>
        Line(now, $"log {entry.Sequence} by {entry.Author}: {TraceFormat.Of(entry.Event)}");

    internal void Sent(long now, SimProcess from, Effect.Send send)
    {
        if (!includesMessages || send.Message is PeerMessage.Heartbeat)
        {
            return;
        }

        string text = $"{from.Self} sends: {TraceFormat.Of(send.Message)}";
        if (text != _lastMessage)
        {
            Line(now, $"   {text}");
        }

        _lastMessage = text;
    }

    internal void Observed(long now, SimProcess process, AgentEvent seen)
    {
        string? what = seen switch
        {
            AgentEvent.RoundTimedOut late => $"times out in ballot {late.Ballot} of slot {late.Slot}",
            AgentEvent.RoundDecided decided =>
                $"sees slot {decided.Slot} decided in ballot {decided.Ballot} after {decided.Micros} us",
            AgentEvent.EntryIgnored ignored => $"ignores entry {ignored.Sequence}: {ignored.Why}",
            AgentEvent.MemberBanned banned => $"sees {banned.Proof.First.Voter} banned",
            AgentEvent.PeerMisbehaved misbehaved => $"accuses {misbehaved.Peer}: {misbehaved.Why}",
            AgentEvent.ResultRefused refused => $"sees attempt {refused.Attempt} of {refused.Activity} refused",
            AgentEvent.ViewChanged changed =>
                $"is in epoch {changed.View.Epoch}: {Join(changed.View.Members.Select(member => member.Key))}",
            AgentEvent.CampaignChanged { Change: { Activity: < 0 } change } =>
                $"sees {change.Campaign} {change.State} {change.Message}",
            _ => null,
        };
        if (what is not null)
        {
            Line(now, $"   {process.Agent.Id} {what}");
        }
    }

    private static string Join<T>(IEnumerable<T> parts) => string.Join(", ", parts);

    private void Line(long now, string text) => write($"{now / 1e6,11:F6} {text}");
}
