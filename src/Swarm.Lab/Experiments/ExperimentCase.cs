namespace Swarm.Lab.Experiments;

/// <summary>One combination of the swept parameters.</summary>
internal sealed record ExperimentCase(IReadOnlyList<Parameter> Parameters, Setup Setup);
