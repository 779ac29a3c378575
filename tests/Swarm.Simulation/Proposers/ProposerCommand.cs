using Swarm.Core.Primitives;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Proposers;

/// <summary>Runs the proposer cases with and without rotation on the same seeds, until one fails.</summary>
internal static class ProposerCommand
{
    private static readonly string[] s_options = ["--only", "--seeds"];

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, [], s_options);
        (string only, int seeds) = (arguments.Text("--only", ""), (int)arguments.Number("--seeds", 5));
        write("| case | protocol | largest share | reported | mean wait | p95 | max | messages | timeouts |");
        try
        {
            foreach (ProposerCase one in ProposerCases.All.Where(
                one => one.FaultScenario.Name.StartsWith(only, StringComparison.Ordinal)))
            {
                Measure(one, ProtocolVersion.RotatingProposer, seeds, write);
                Measure(one, ProtocolVersion.CampaignControls, seeds, write);
            }

            return 0;
        }
        catch (SimulationException violation)
        {
            write(violation.Message);
            return 1;
        }
    }

    private static void Measure(ProposerCase one, int protocol, int seeds, Action<string> write)
    {
        List<ProposerFigures> runs = [];
        for (ulong seed = 1; seed <= (ulong)seeds; seed++)
        {
            runs.Add(one.Run(seed, protocol));
            if (protocol >= ProtocolVersion.RotatingProposer && one.Check(runs[^1]) is { } wrong)
            {
                throw new SimulationException(seed, "", $"{one.FaultScenario.Name}: {wrong}");
            }
        }

        double[] waits = [.. runs.SelectMany(run => run.WaitMicros).Order().Select(micros => micros / 1000.0)];
        if (waits.Length > 0)
        {
            write($"| {one.FaultScenario.Name} | {protocol} | {runs.Max(run => run.Share):P1} "
                + $"| {runs.Count(run => run.IsReported)} of {runs.Count} | {waits.Average():F2} ms "
                + $"| {waits[(waits.Length - 1) * 95 / 100]:F2} ms | {waits[^1]:F0} ms "
                + $"| {runs.Average(run => run.MessagesPerActivity):F1} | {runs.Sum(run => run.Timeouts)} |");
        }
    }
}
