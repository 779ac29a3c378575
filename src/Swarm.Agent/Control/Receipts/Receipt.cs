using System.Globalization;

namespace Swarm.Agent.Control.Receipts;

/// <summary>An agent's own record that the log has accepted a user's campaign, or a definition of a trigger.</summary>
/// <param name="IsTrigger">Whether it is about a trigger.</param>
/// <param name="Sequence">The log entry.</param>
/// <param name="Micros">When it was accepted, in broker time.</param>
/// <param name="Id">The campaign's id, or the trigger's name.</param>
/// <param name="Owner">The owner's name.</param>
/// <param name="Name">The campaign's name, without control characters.</param>
internal sealed record Receipt(bool IsTrigger, ulong Sequence, long Micros, string Id, string Owner, string Name)
{
    /// <summary>Whether the log no longer has the entry.</summary>
    internal bool IsLost { get; init; }

    /// <summary>Its line in the file, with the line's end.</summary>
    internal string Line => string.Create(
        CultureInfo.InvariantCulture,
        $"{(IsTrigger ? "trigger" : "campaign")}\t{Sequence}\t{Micros}\t{Id}\t{Owner}\t{Name}\t"
        + $"{(IsLost ? "lost" : "accepted")}\n");

    /// <summary>Reads a line without its end; null if it is damaged.</summary>
    internal static Receipt? Read(string line) =>
        line.Split('\t') is [var kind, var entry, var time, var id, var owner, var name, var state]
        && (kind == "trigger" || (kind == "campaign" && CampaignId.TryParse(id, out _)))
        && state is "lost" or "accepted"
        && ulong.TryParse(entry, CultureInfo.InvariantCulture, out ulong sequence) && sequence > 0
        && long.TryParse(time, CultureInfo.InvariantCulture, out long micros)
            ? new Receipt(kind == "trigger", sequence, micros, id, owner, name) { IsLost = state == "lost" } : null;

    /// <summary>Whether it submits the same campaign or trigger again. An earlier submission does not.</summary>
    internal bool Repeats(Receipt lost) =>
        IsTrigger == lost.IsTrigger && Id == lost.Id && Owner == lost.Owner && Micros >= lost.Micros;
}
