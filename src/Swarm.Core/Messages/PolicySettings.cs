namespace Swarm.Core.Messages;

/// <summary>The scheduling policy that an operator sets for the whole swarm.</summary>
/// <param name="Name">The policy's name, such as <c>weighted</c>.</param>
public sealed record PolicySettings(string Name)
{
    /// <summary>The longest text of the objectives.</summary>
    public const int MaxObjectivesLength = 2000;

    /// <summary>The largest budget of calls.</summary>
    public const int MaxCallsPerHour = 3600;

    /// <summary>The weights of the <c>weighted</c> policy.</summary>
    public ObjectiveWeights Weights { get; init; } = ObjectiveWeights.Equal;

    /// <summary>What the <c>llm</c> policy should achieve, in plain words.</summary>
    public string Objectives { get; init; } = "";

    /// <summary>The agent that calls the model under the <c>llm</c> policy; default if there is none.</summary>
    public AgentId Adviser { get; init; }

    /// <summary>The most calls to the model in any hour.</summary>
    public int CallsPerHour { get; init; } = 60;
}
