using Swarm.Simulation.Faults;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Baselines;

/// <summary>Counts the duplicate runs of the live-majority baseline on the networks of Swarm's seeds.</summary>
internal static class BaselineCommand
{
    private static readonly string[] s_options = ["--from", "--schedules"];

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, ["--calm"], s_options);
        ulong from = (ulong)arguments.Number("--from", 1);
        int schedules = (int)arguments.Number("--schedules", 1000);
        SimOptions options = new()
        {
            Scale = SimScale.Schedule,
            Plan = arguments.Has("--calm") ? FaultPlan.None : null,
        };
        (long jobs, long twice, long never, int affected) = (0, 0, 0, 0);
        for (ulong seed = from; seed < from + (ulong)schedules; seed++)
        {
            LiveMajorityWorld world = new(seed, options, Contender.SwarmPlus);
            world.Run();
            (int done, int doubled) = CompletedRun.Count(world.CompletedRuns);
            jobs += world.Jobs;
            twice += doubled;
            never += world.Jobs - done;
            affected += doubled > 0 ? 1 : 0;
        }

        write($"seeds {from} to {from + (ulong)schedules - 1}: {jobs:N0} jobs, {twice:N0} run twice or more, "
            + $"{never:N0} never run; {affected:N0} of {schedules:N0} schedules have one that ran twice");
        return 0;
    }
}
