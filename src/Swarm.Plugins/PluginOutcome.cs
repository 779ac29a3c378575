using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>The outcome of an attempt, as reported by a plugin.</summary>
/// <param name="Code"><see cref="ErrorCode.None"/> on success.</param>
/// <param name="Message">The failure message: a summary line, then the last lines of the program's output.</param>
public sealed record PluginOutcome(ErrorCode Code, string Message)
{
    /// <summary>The successful outcome.</summary>
    public static PluginOutcome Done { get; } = new(ErrorCode.None, "");

    /// <summary>
    /// The resource usage of programs that were not started by <see cref="ActivityContext.Processes"/>, which measures
    /// its own.
    /// </summary>
    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>On success, what the activity's author should check, with the remedy; empty if nothing.</summary>
    public string Warning { get; init; } = "";

    /// <summary>Whether the attempt succeeded.</summary>
    public bool IsDone => Code == ErrorCode.None;

    /// <summary>A further warning of a success. It casts no doubt on the outputs, so they may be reused.</summary>
    internal string Notice { get; init; } = "";

    /// <summary>What the message says, as data.</summary>
    internal StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>When a batch job ran, by its file system's clock; null if the agent's measurement counts.</summary>
    internal (DateTime Start, DateTime End)? Ran { get; init; }

    /// <summary>The same with the facts of its message, which is all that an external plugin can give.</summary>
    internal PluginOutcome AsRead() =>
        IsDone ? this : this with { Facts = OlderTexts.OfMessage(Code, Message) with { IsRead = false } };
}
