namespace Swarm.Agent.Staging.Inputs;

/// <summary>Aborts staging because an input is unavailable, and carries the attempt's outcome.</summary>
internal sealed class StagingEndedException(ActivityOutcome outcome) : Exception
{
    internal ActivityOutcome Outcome { get; } = outcome;

    /// <summary>
    /// Set if the cause is permanent at this agent but not at others: the code with which the activity fails when no
    /// other agent is left to try.
    /// </summary>
    internal ErrorCode? FinalCode { get; private init; }

    /// <summary>This agent will never get the input, but another may.</summary>
    internal static StagingEndedException NotHere(ErrorCode code, string message, ErrorCode finalCode) =>
        new(new ActivityOutcome.Failed(code, message, RunFigures.None)) { FinalCode = finalCode };

    /// <summary>This agent has no mover for an external location, but another may.</summary>
    internal static StagingEndedException NoMover(AgentId agent, DataRef.Uri remote) => NotHere(
        ErrorCode.PeerRefused,
        $"no plugin of agent '{agent}' can transfer '{Printable.Of(remote.Redacted)}'; "
        + (remote.Scheme == "s3" ? "configure movers.s3, " : "")
        + "name an agent that can with .On(…), or use AGENT://path",
        ErrorCode.BadReference);

    /// <summary>The attempt fails.</summary>
    internal static StagingEndedException Failed(ErrorCode code, string message, Outage? outage = null) =>
        new(new ActivityOutcome.Failed(code, message, RunFigures.None) { Outage = outage });

    /// <summary>The attempt fails, because an input does not exist or has changed.</summary>
    internal static StagingEndedException BadInput(StatusCause cause, string message) =>
        Failed(ErrorCode.BadReference, message).With(StatusFacts.Of(cause));

    /// <summary>The attempt is released for requeueing.</summary>
    internal static StagingEndedException Released(
        ErrorCode code, string message, int producer, Outage? outage = null) =>
        new(new ActivityOutcome.Released(code, message, producer) { Outage = outage });

    /// <summary>The same with the facts of its message.</summary>
    internal StagingEndedException With(StatusFacts facts) =>
        new(Outcome with { Facts = facts }) { FinalCode = FinalCode };
}
