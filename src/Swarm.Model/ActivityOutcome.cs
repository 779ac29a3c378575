namespace Swarm.Model;

/// <summary>The outcome of an attempt, as reported by the agent that ran it.</summary>
public closed record ActivityOutcome
{
    /// <summary>What its message or its warning says, as data.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>The code of a failure or a release, and its message; for a success, its warnings.</summary>
    internal (ErrorCode Code, string Text) Status => this switch
    {
        Succeeded succeeded => (ErrorCode.None, succeeded.Warning),
        Failed failed => (failed.Code, failed.Message),
        Released released => (released.Code, released.Message),
    };

    /// <summary>What an unsuccessful attempt found unavailable, if the activity can wait for it.</summary>
    internal Outage? Outage { get; init; }

    /// <summary>The same with the facts that a release before 0.5.0 takes from its text.</summary>
    internal ActivityOutcome AsRead() =>
        OlderTexts.OfMessage(Status.Code, Status.Text) is var read && read != Facts ? this with { Facts = read } : this;

    /// <summary>The attempt succeeded.</summary>
    /// <param name="Outputs">Its output files.</param>
    /// <param name="Figures">Its timings and resource usage.</param>
    public sealed record Succeeded(OutputManifest Outputs, RunFigures Figures) : ActivityOutcome
    {
        /// <summary>What its author should check although it succeeded, with the remedy; empty if nothing.</summary>
        public string Warning { get; init; } = "";

        /// <summary>The same with one more warning, which may be empty.</summary>
        public Succeeded WithWarning(string warning) => warning.Length == 0 ? this
            : this with { Warning = Warning.Length == 0 ? warning : $"{Warning}\n{warning}" };
    }

    /// <summary>The attempt failed.</summary>
    /// <param name="Code">The cause, which determines whether the activity is retried.</param>
    /// <param name="Message">A one-line description that includes the end of the program's output.</param>
    /// <param name="Figures">Its timings and resource usage.</param>
    public sealed record Failed(ErrorCode Code, string Message, RunFigures Figures) : ActivityOutcome;

    /// <summary>The agent released the attempt without finishing it.</summary>
    /// <param name="Code">The cause.</param>
    /// <param name="Message">A one-line description.</param>
    /// <param name="MissingProducer">
    /// With <see cref="ErrorCode.InputMissing"/>, the index of the activity whose output no agent holds; otherwise -1.
    /// </param>
    public sealed record Released(ErrorCode Code, string Message, int MissingProducer = -1) : ActivityOutcome;
}
