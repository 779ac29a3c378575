namespace Swarm.Core.Messages;

/// <summary>The failed attempt of a task array in a resumed campaign, whose finished elements need not run.</summary>
/// <param name="Activity">The array in that campaign.</param>
/// <param name="Attempt">Its last attempt.</param>
public sealed record ResumedAttempt(ActivityId Activity, Attempt Attempt);
