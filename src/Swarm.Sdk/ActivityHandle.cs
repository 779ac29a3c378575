using Swarm.Sdk.Views;

namespace Swarm.Sdk;

/// <summary>One activity of a dispatched campaign.</summary>
public sealed class ActivityHandle
{
    private readonly SwarmClient _client;
    private readonly string _campaign;

    internal ActivityHandle(SwarmClient client, string campaign, string name)
    {
        _client = client;
        _campaign = campaign;
        Name = name;
    }

    /// <summary>The activity's name.</summary>
    public string Name { get; }

    /// <summary>The activity's output. No data is transferred until it is fetched.</summary>
    public DataHandle Output => new(_client, $"{_campaign}/{Name}");

    /// <summary>Gets the activity's state, attempts and outputs.</summary>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    public Task<ActivityReport> ShowAsync(CancellationToken cancellationToken = default) =>
        _client.ShowActivityAsync(_campaign, Name, cancellationToken);

    /// <summary>Explains why the activity is not running, or why it was placed on its agent.</summary>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    public Task<Explanation> ExplainAsync(CancellationToken cancellationToken = default) =>
        _client.ExplainActivityAsync(_campaign, Name, cancellationToken);
}
