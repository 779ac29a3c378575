namespace Swarm.Simulation.Losses;

/// <summary>Runs the cases of a command until one fails.</summary>
internal static class NamedCases
{
    /// <returns>The command's exit code.</returns>
    internal static int RunAll(IEnumerable<string> names, Action<string> run, string verdict, Action<string> write)
    {
        foreach (string name in names)
        {
            try
            {
                run(name);
            }
            catch (SimulationException violation)
            {
                write($"{violation.Message} ({name})");
                return 1;
            }
        }

        write(verdict);
        return 0;
    }
}
