using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Scenarios;

/// <summary>Runs the scheduling scenarios with several seeds each.</summary>
internal static class ScenarioCommand
{
    private static readonly string[] s_options = ["--only", "--seeds"];
    private static readonly string[] s_flags = ["--trace"];

    internal static int Run(IReadOnlyList<string> words, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(words, s_flags, s_options);
        ulong seeds = (ulong)arguments.Number("--seeds", 3);
        int failed = 0;
        foreach (string name in arguments.Has("--only") ? [arguments.Text("--only", "")] : ScenarioRun.Names)
        {
            ulong seed = 1;
            try
            {
                for (; seed <= seeds; seed++)
                {
                    ScenarioRun.Run(name, seed, arguments.Has("--trace") && seed == seeds ? write : null);
                }

                write($"{name}: {seeds} seeds pass");
            }
            catch (SimulationException wrong)
            {
                failed++;
                string finding = wrong.Message.Split(" (replay")[0];
                write($"{finding} (replay: scheduling --only {name} --seeds {seed} --trace)");
            }
        }

        return failed == 0 ? 0 : 1;
    }
}
