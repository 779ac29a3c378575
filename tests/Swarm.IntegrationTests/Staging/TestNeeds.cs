using Swarm.Agent.Storage.Content;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Content needs that the test sets.</summary>
internal sealed class TestNeeds : IContentNeeds
{
    /// <summary>The needed content, or null if it is unknown.</summary>
    internal ContentNeeds? Needed { get; set; } = ContentNeeds.None;

    /// <summary>The number of queries.</summary>
    internal int QueryCount { get; private set; }

    public ValueTask<ContentNeeds?> GetAsync(CancellationToken cancellationToken)
    {
        QueryCount++;
        return ValueTask.FromResult(Needed);
    }
}
