namespace Swarm.Core.Messages;

/// <summary>A batch digest and a ballot in which the batch received a vote.</summary>
public readonly record struct BallotMark(Digest Batch, int Ballot);
