namespace Swarm.Core.Messages;

/// <summary>One agent's bid for one attempt, as the proposer had it when the attempt was assigned.</summary>
public readonly record struct RecordedBid(AgentId Bidder, int BudgetMilliCores, BidItem Item);
