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
        List<string> words = [];
        for (int number = 0; number < activities - (2 * Pairs); number++)
        {
            words.AddRange(["--bash", $"t{number}", run.Body(Pause(run.Draw))]);
        }

        for (int number = 0; number < Pairs; number++)
        {
            words.AddRange(
            [
                "--bash", $"make{number}",
                run.Body(
                    $"{Pause(run.Draw)}; (echo \"$SWARM_ATTEMPT $SWARM_AGENT\"; seq 2000) > made{number}"),
                "--writes", $"made{number}",
                "--bash", $"use{number}", run.Body($"{Pause(run.Draw)}; [ $(wc -l < made{number}) = 2001 ] || exit 9"),
                "--reads", $"make{number}",
            ]);
        }

        return [.. words];
    }

    /// <summary>A shell command that sleeps for 0 to 2 s.</summary>
    private static string Pause(Random draw) => $"sleep {draw.Next(2000) / 1000.0:0.000}";
}
