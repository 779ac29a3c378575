using Swarm.Cli.Output;

namespace Swarm.Cli.Agent;

/// <summary>The result of one doctor check.</summary>
/// <param name="Check">The check's name.</param>
/// <param name="Verdict">Its tone.</param>
/// <param name="What">The finding, with its remedy.</param>
internal sealed record DoctorFinding(string Check, Tone Verdict, string What)
{
    /// <summary>The check passed.</summary>
    internal static DoctorFinding Ok(string check, string what) => new(check, Tone.Good, what);

    /// <summary>The agent can run, with a caveat.</summary>
    internal static DoctorFinding Note(string check, string what) => new(check, Tone.Strong, what);

    /// <summary>The agent can run, but this needs attention, like a problem in <c>swarm status</c>.</summary>
    internal static DoctorFinding Problem(string check, string what) => new(check, Tone.Bad, what) { IsProblem = true };

    /// <summary>The agent cannot run.</summary>
    internal static DoctorFinding Error(string check, string what) => new(check, Tone.Bad, what);

    /// <summary>Whether the finding keeps the agent from running, which decides the exit code.</summary>
    internal bool IsFatal => Verdict == Tone.Bad && !IsProblem;

    private bool IsProblem { get; init; }

    /// <summary>The verdict as it is printed.</summary>
    internal string VerdictText => Verdict switch
    {
        Tone.Good => "ok",
        Tone.Bad => IsProblem ? "problem" : "bad",
        _ => "note",
    };
}
