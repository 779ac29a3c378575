namespace Swarm.Model;

/// <summary>
/// What a message or a progress note of an attempt says, as data. Programs decide by these facts, and the text is only
/// for people.
/// </summary>
public sealed record StatusFacts
{
    /// <summary>The text says nothing that a program needs.</summary>
    public static StatusFacts None { get; } = new();

    /// <summary>Why the attempt failed or was lost, where its <see cref="ErrorCode"/> covers several causes.</summary>
    public StatusCause Cause { get; init; }

    /// <summary>The exit code of the program that failed; for a map, that of its first failed element.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The number of the signal that ended that program.</summary>
    public int? Signal { get; init; }

    /// <summary>The worker that runs the attempt, ran it or lost it.</summary>
    public string? Worker { get; init; }

    /// <summary>The host of that worker.</summary>
    public string? Node => Worker is null ? null : WorkerNames.HostOf(Worker);

    /// <summary>What the activity waits for, or has waited for in vain.</summary>
    public Wait? Wait { get; init; }

    /// <summary>Whether the exit code is that of one of several programs, such as an element of a map.</summary>
    internal bool IsOfPart { get; init; }

    /// <summary>
    /// What shows the cause of a failure: the end of the programs' output, a map's list of failed elements, or the
    /// files that were created in place of an output. The message has it too, so it is masked with the message.
    /// </summary>
    internal string Output { get; init; } = "";

    /// <summary>Where the program failed: <c>campaign.cs:12</c> or, for a script, <c>line 2 (sort)</c>.</summary>
    internal string Location { get; init; } = "";

    /// <summary>The full name of the type of exception that a function threw; empty for other failures.</summary>
    internal string Exception { get; init; } = "";

    /// <summary>If it fails in place of a requeue, the code of the release, if that is known.</summary>
    internal ErrorCode LastCode { get; init; }

    /// <summary>Whether the next attempt can continue from a checkpoint that this one saved at its end.</summary>
    internal bool HasSavedCheckpoint { get; init; }

    /// <summary>The group of the worker, if that is suspected and no other node was there to try.</summary>
    internal string? SuspectGroup { get; init; }

    /// <summary>Which line of a success's warnings names its <see cref="Leftovers"/>, from 0.</summary>
    internal int? LeftoverLine { get; init; }

    /// <summary>Whether the attempt's agent has kept its leftovers.</summary>
    internal bool AreLeftoversKept { get; init; }

    /// <summary>Whether a function has printed something, apart from the exception with which it failed.</summary>
    internal bool HasPrinted { get; init; }

    /// <summary>Whether another attempt follows a failure. Only the events of an open campaign say so.</summary>
    internal bool IsRetried { get; init; }

    /// <summary>The digest of the outputs whose destinations the attempt has claimed, and is about to fill.</summary>
    internal Digest? Claim { get; init; }

    /// <summary>The note that a lease has replaced, and that returns with the attempt's holder.</summary>
    internal (string Text, Wait? Wait)? Covered { get; init; }

    /// <summary>
    /// Whether <see cref="OlderTexts"/> has read them from the text. Such facts are neither logged nor saved, so that
    /// what an older release wrote keeps its bytes.
    /// </summary>
    internal bool IsRead { get; init; }

    internal static StatusFacts Of(StatusCause cause) => cause == StatusCause.None ? None : new() { Cause = cause };

    internal static StatusFacts Of(Wait? wait) => wait is null ? None : new() { Wait = wait };

    /// <summary>The facts of a program's exit code, which is the negated number for a signal.</summary>
    internal static StatusFacts OfExit(int code) => code < 0 ? new() { Signal = -code } : new() { ExitCode = code };

    /// <summary>The facts of an activity, from those of its latest change and of its note.</summary>
    internal static StatusFacts OfActivity(ActivityState state, StatusFacts change, StatusFacts note) => change with
    {
        Worker = note.Worker ?? change.Worker,
        Wait = state.IsFinal() ? change.Wait : note.Wait,
    };

    /// <summary>Whether a broken node could explain a failure, unlike an exceeded request or a refusal.</summary>
    internal bool MayBeOfNode(ErrorCode code) => code switch
    {
        ErrorCode.OutOfMemory or ErrorCode.TimedOut or ErrorCode.OutputMissing or ErrorCode.OutputRejected => false,
        ErrorCode.CannotStart => Cause != StatusCause.None || Output.Length > 0,
        _ => true,
    };

    /// <summary>Whether a log or a snapshot needs them beside their text.</summary>
    internal bool AreStoredWith(string text) => !IsRead && (text.Length > 0 || this != None);

    /// <summary>The same with more output, which may be empty.</summary>
    internal StatusFacts WithOutput(string lines) =>
        lines.Length == 0 ? this : this with { Output = Output.Length == 0 ? lines : $"{Output}\n{lines}" };

    /// <summary>Masks or shortens the texts that come from a program, as has to be done with the message.</summary>
    internal StatusFacts WithTexts(Func<string, string> edit) => Output.Length + Location.Length + Exception.Length == 0
        ? this : this with { Output = edit(Output), Location = edit(Location), Exception = edit(Exception) };
}
