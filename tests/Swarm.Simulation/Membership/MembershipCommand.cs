using System.Diagnostics;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Membership;

/// <summary>Measures in virtual time how swarms form and remove faulty members.</summary>
public static class MembershipCommand
{
    private static readonly string[] s_options = ["--agents", "--seed", "--only"];

    /// <summary>Measures one swarm size.</summary>
    /// <param name="agents">
    /// The number of agents. A tenth is killed or cut off; other faults affect one in a hundred.
    /// </param>
    /// <param name="seed">The random seed.</param>
    /// <param name="only">The fault to measure; empty for all.</param>
    /// <param name="write">Receives each metric's name, value and unit.</param>
    /// <param name="trace">Receives the transcript; may be null.</param>
    public static void Measure(
        int agents, ulong seed, string only, Action<string, double, string> write, Action<string>? trace = null)
    {
        foreach (MembershipFault fault
            in Enum.GetValues<MembershipFault>().Where(fault => only.Length == 0 || $"{fault}" == only))
        {
            Stopwatch watch = Stopwatch.StartNew();
            int faulty = fault is MembershipFault.Death or MembershipFault.SendLoss or MembershipFault.ReceiveLoss
                ? agents / 10 : Math.Max(1, agents / 100);
            MembershipFigures figures =
                new MembershipRun(seed, agents, trace) { Fault = fault, FaultyCount = faulty }.Run();
            string name = $"membership.{agents}.{fault}".ToLowerInvariant();
            write($"{name}.joined_s", figures.JoinedMicros / 1e6, "s until all are members");
            write($"{name}.sizes", figures.Sizes, "sizes of views until then");
            write($"{name}.harmed", faulty, "agents");
            write($"{name}.out_s", figures.OutMicros / 1e6, "s until none of them is a member");
            write($"{name}.views", figures.Views, "views until then");
            write($"{name}.later_views", figures.LaterViews, "views in the next two minutes");
            write($"{name}.healthy_out", figures.Healthy, "healthy members removed");
            write($"{name}.wall_seconds", watch.Elapsed.TotalSeconds, "s");
        }
    }

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, ["--trace"], s_options);
        Measure(
            (int)arguments.Number("--agents", 100),
            (ulong)arguments.Number("--seed", 1),
            arguments.Text("--only", ""),
            (name, value, unit) => write($"{name,-44} {value,10:0.###} {unit}"),
            arguments.Has("--trace") ? write : null);
        return 0;
    }
}
