namespace Swarm.Faults;

/// <summary>
/// The standard load: fifty activities of 0 to 2 s, drawn from the seed. Thirty are independent, ten write a file that
/// names its producer, and ten each read and verify one of those. Each records its start and end.
/// </summary>
internal static class Load
{
    internal const int Activities = 50;

    private const int Pairs = 10;

    /// <summary>The arguments of the test campaign program for this load.</summary>
    internal static string[] Shape(FaultRun run, int activities = Activities)
    {
        List<string> arguments = [];
        for (int number = 0; number < activities - (2 * Pairs); number++)
        {
            arguments.AddRange(["--bash", $"t{number}", run.Body(Pause(run.Random))]);
        }

        for (int number = 0; number < Pairs; number++)
        {
            arguments.AddRange(
            [
                "--bash", $"make{number}",
                run.Body(
                    $"{Pause(run.Random)}; (echo \"$SWARM_ATTEMPT $SWARM_AGENT\"; seq 2000) > made{number}"),
                "--writes", $"made{number}",
                "--bash", $"use{number}",
                run.Body($"{Pause(run.Random)}; [ $(wc -l < made{number}) = 2001 ] || exit 9"),
                "--reads", $"make{number}",
            ]);
        }

        return [.. arguments];
    }

    /// <summary>A shell command that sleeps for 0 to 2 s.</summary>
    private static string Pause(Random random) => $"sleep {random.Next(2000) / 1000.0:0.000}";
}
