using Swarm.Core.Primitives;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Losses;

/// <summary>Checks and measures the recovery from the loss of an agent's outputs.</summary>
public static class LossCommand
{
    private const double MaxRatio = 1.5;

    /// <summary>What is wrong with a run; null if nothing is.</summary>
    public static string? Check(LossCase loss, LossRun run)
    {
        int needed = loss.IsLost ? loss.Chains * loss.Depth : 0;
        if (run.State != ActivityState.Completed)
        {
            return $"the campaign is {run.State}";
        }

        if (run.Repeated != needed)
        {
            return $"{run.Repeated} activities ran again, and not {needed}";
        }

        return run.Seconds > MaxRatio * loss.IdealSeconds ? $"it took {run.Seconds:F1} s" : null;
    }

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, [], ["--only", "--seeds", "--protocol"]);
        int protocol = (int)arguments.Number("--protocol", ProtocolVersion.Latest);
        bool isRight = true;
        foreach (LossCase loss in LossCase.All.Where(one => arguments.Text("--only", one.Name) == one.Name))
        {
            for (ulong seed = 1; seed <= (ulong)arguments.Number("--seeds", 3); seed++)
            {
                LossRun run = LossRun.Of(loss, seed, protocol);
                string? wrong = Check(loss, run);
                isRight &= wrong is null;
                write(wrong is not null ? $"seed {seed}: {loss.Name}: {wrong}"
                    : $"{loss.Name}, seed {seed}: {run.Seconds:F1} s, ideally {loss.IdealSeconds:F1} s");
            }
        }

        return isRight ? 0 : 1;
    }
}
