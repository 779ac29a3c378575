namespace Swarm.Analysis.Traces;

/// <summary>When and why the result of a completed attempt was given up as lost.</summary>
internal sealed record Withdrawal(long Micros, string Message, StatusCause Cause);
