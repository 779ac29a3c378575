namespace Swarm.Agent.Fabric;

/// <summary>Reports which content this agent must retain.</summary>
internal interface IContentNeeds
{
    /// <summary>The current needs; null while they are unknown, in which case nothing is evicted.</summary>
    ValueTask<ContentNeeds?> AskAsync(CancellationToken cancellationToken);
}
