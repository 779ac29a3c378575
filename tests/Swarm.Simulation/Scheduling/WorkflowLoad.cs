namespace Swarm.Simulation.Scheduling;

/// <summary>The means of the log-normal run times and file sizes of tasks.</summary>
/// <param name="MeanSeconds">The mean run time of a task at speed 1.</param>
/// <param name="MeanBytes">The mean size of a task's output file.</param>
/// <param name="SpreadPermille">
/// The spread: 0 for none, 1000 for a factor of e at one standard deviation. A third is between kinds of tasks, the
/// rest within a kind.
/// </param>
public sealed record WorkflowLoad(double MeanSeconds, double MeanBytes, int SpreadPermille = 700);
