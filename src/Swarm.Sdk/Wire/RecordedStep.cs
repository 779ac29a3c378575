namespace Swarm.Sdk.Wire;

/// <summary>A step that an earlier run of the program has added.</summary>
/// <param name="Name">The name of its activity.</param>
/// <param name="Declaration">See <see cref="ActivitySpec.Declaration"/>.</param>
/// <param name="Horizon">See <see cref="ActivitySpec.Horizon"/>.</param>
/// <param name="Decision">Its <see cref="StepDecision"/> if the campaign was read as a past.</param>
internal sealed record RecordedStep(string Name, long Declaration, long Horizon, long Decision);
