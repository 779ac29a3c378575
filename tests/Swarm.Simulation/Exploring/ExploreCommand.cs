using System.Diagnostics;
using Swarm.Core.Views;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.Exploring;

/// <summary>Explores one slot with four members, making each Byzantine in turn, and prints the coverage.</summary>
internal static class ExploreCommand
{
    private static readonly string[] s_options = ["--ballots", "--depth", "--states", "--seconds", "--liar"];

    internal static int Run(IReadOnlyList<string> words, Action<string> write)
    {
        Arguments arguments = Arguments.Parse(words, ["--after-decision", "--collector", "--restarts"], s_options);
        ExplorerOptions options = new()
        {
            LastBallot = (int)arguments.Number("--ballots", 2) - 1,
            IsAfterDecision = arguments.Has("--after-decision"),
            Mode = arguments.Has("--collector") ? AgreementMode.Collector : AgreementMode.AllToAll,
            Depth = (int)arguments.Number("--depth", int.MaxValue),
            States = (int)arguments.Number("--states", 2_000_000),
            Limit = TimeSpan.FromSeconds(arguments.Number("--seconds", 60)),
        };
        int[] liars = arguments.Has("--liar") ? [(int)arguments.Number("--liar", 0)]
            : options.IsAfterDecision ? [-1, 1, 2, 3] : [-1, 0, 1, 3];
        bool restarts = options.IsAfterDecision || arguments.Has("--restarts");
        return liars.All(liar => Explore(options with { Liar = liar, Restarts = restarts || liar < 0 }, write)) ? 0 : 1;
    }

    private static bool Explore(ExplorerOptions options, Action<string> write)
    {
        Stopwatch watch = Stopwatch.StartNew();
        Explorer explorer = new(options);
        IReadOnlyList<string>? story = explorer.Run();
        string who = (options.Liar < 0 ? "no Byzantine member" : $"member {options.Liar} is Byzantine")
            + (options.Restarts ? ", one may restart" : "");
        write($"{who}, "
            + $"{options.LastBallot + 1} ballots: {explorer.States:N0} states, {explorer.MovesMade:N0} moves, "
            + $"{explorer.Depth} deep, {(explorer.IsComplete ? "complete" : "cut off")}; "
            + $"{explorer.LocalStates:N0} states of single members, {explorer.StepsTaken:N0} steps taken, "
            + $"{watch.Elapsed.TotalSeconds:F1} s");
        foreach (string line in story ?? [])
        {
            write($"  {line}");
        }

        return story is null;
    }
}
