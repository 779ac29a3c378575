namespace Swarm.Simulation.Runs;

/// <summary>Replays an agent's recording and prints its transcript.</summary>
internal static class ReplayCommand
{
    internal static int Run(string file, IReadOnlyList<string> args, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(args, ["--quiet"], []);
        using FileStream recording = File.OpenRead(file);
        Replay replay = new(recording, arguments.Has("--quiet") ? null : write);
        string? violation = replay.Run();
        write($"{replay.Steps} steps repeated: {violation ?? "nothing wrong"}");
        return violation is null ? 0 : 1;
    }
}
