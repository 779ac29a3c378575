using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation;

/// <summary>Writes a readable trace of a run: log entries, events and, optionally, peer messages.</summary>
/// <param name="write">Receives each line.</param>
/// <param name="withWords">Whether to include peer messages.</param>
internal sealed class Transcript(Action<string> write, bool withWords)
{
    private string _lastWord = "";

    internal void Tell(long now, string what) => Line(now, $"-- {what}");

    internal void Stored(long now, AgentInput.LogEntryRead entry) =>
        Line(now, $"log {entry.Sequence} by {entry.Author}: {Words.Of(entry.Event)}");

    internal void Said(long now, SimProcess from, Effect.Send word)
    {
        if (!withWords || word.Message is PeerMessage.Heartbeat)
        {
            return;
        }

        string said = $"{from.Self} sends: {Words.Of(word.Message)}";
        if (said != _lastWord)
        {
            Line(now, $"   {said}");
        }

        _lastWord = said;
    }

    internal void Observed(long now, SimProcess process, AgentEvent seen)
    {
        string? what = seen switch
        {
            AgentEvent.RoundTimedOut late => $"times out in ballot {late.Ballot} of slot {late.Slot}",
            AgentEvent.RoundDecided decided =>
                $"sees slot {decided.Slot} decided in ballot {decided.Ballot} after {decided.Micros} us",
            AgentEvent.EntryIgnored ignored => $"ignores entry {ignored.Sequence}: {ignored.Why}",
            AgentEvent.MemberBanned barred => $"sees {barred.Proof.First.Voter} banned",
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
