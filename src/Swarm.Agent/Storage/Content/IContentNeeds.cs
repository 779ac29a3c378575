namespace Swarm.Agent.Storage.Content;

/// <summary>Reports which content this agent must retain.</summary>
internal interface IContentNeeds
{
    /// <summary>The current needs; null while they are unknown, in which case nothing is evicted.</summary>
    ValueTask<ContentNeeds?> GetAsync(CancellationToken cancellationToken);
}
