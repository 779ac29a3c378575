namespace Swarm.Lab.Experiments;

/// <summary>A result of other work, to compare with a metric.</summary>
/// <param name="Metric">The metric's key.</param>
/// <param name="Value">The figure in the metric's unit, or a change in percent if <see cref="Against"/> is set.</param>
/// <param name="Label">What was measured.</param>
/// <param name="Source">Where it was published.</param>
/// <param name="Where">The parameters of the cases to which it applies.</param>
/// <param name="Against">The parameters that turn such a case into its baseline; empty for an absolute figure.</param>
internal sealed record PublishedFigure(
    string Metric, double Value, string Label, string Source, IReadOnlyList<Parameter> Where,
    IReadOnlyList<Parameter> Against);
