namespace Swarm.Simulation.Scheduling;

/// <summary>An attempt of a job.</summary>
/// <param name="Job">The job.</param>
/// <param name="Agent">The index of its agent.</param>
/// <param name="StartSeconds">When it started.</param>
/// <param name="IsSuccess">Whether it succeeded. Otherwise it failed at once.</param>
public sealed record BatchRun(BatchJob Job, int Agent, double StartSeconds, bool IsSuccess)
{
    public double WaitSeconds => StartSeconds - Job.ArrivalSeconds;

    public double EndSeconds => StartSeconds + (IsSuccess ? Job.Seconds : 0);
}
