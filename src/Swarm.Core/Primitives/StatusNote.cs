namespace Swarm.Core.Primitives;

/// <summary>A line for people, such as a progress note or a sentence of an explanation, and its facts.</summary>
public sealed record StatusNote(string Text, StatusFacts Facts)
{
    /// <summary>No note.</summary>
    public static StatusNote None { get; } = new("", StatusFacts.None);

    /// <summary>A line that says nothing that a program needs.</summary>
    public static StatusNote Of(string text) => text.Length == 0 ? None : new(text, StatusFacts.None);

    /// <summary>A line that says what an activity waits for.</summary>
    public static StatusNote Of(string text, WaitKind kind, string subject = "") =>
        new(text, StatusFacts.Of(new Wait(kind, subject)));

    /// <summary>A progress note with the facts that a release before 0.5.0 takes from its text.</summary>
    internal static StatusNote Read(string text) => new(text, OlderTexts.OfNote(text));
}
