namespace Swarm.Core.State.Ledger;

/// <summary>The safe stop of a campaign's program.</summary>
/// <param name="End">The state in which the program ends: canceled, or failed after a refusal.</param>
/// <param name="Reason">Why it is stopped.</param>
/// <param name="DueMicros">When its clean-up is cut off, in broker time; the maximum while that cannot begin.</param>
internal sealed record ProgramStop(ProgramState End, string Reason, long DueMicros)
{
    internal const long CleanUpMicros = 600_000_000;
}
