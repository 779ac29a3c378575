namespace Swarm.Core.Messages;

/// <summary>The estimated cost of one activity at the bidder, in microseconds.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Attempt">The ready attempt.</param>
/// <param name="MoveMicros">The time to fetch the missing inputs.</param>
/// <param name="RunMicros">The run time.</param>
/// <param name="ShipMicros">
/// How long transferring its outputs would delay readers at other agents; 0 if unknown.
/// </param>
public readonly record struct BidItem(
    ActivityId Activity, Attempt Attempt, long MoveMicros, long RunMicros, long ShipMicros);
