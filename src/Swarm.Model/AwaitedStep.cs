namespace Swarm.Model;

/// <summary>A step whose end the program of an open campaign has got.</summary>
/// <param name="Activity">The name of its activity.</param>
/// <param name="IsForEffect">
/// Whether it had completed and the program has read none of its outputs, as when it moves a stage.
/// </param>
internal readonly record struct AwaitedStep(string Activity, bool IsForEffect);
