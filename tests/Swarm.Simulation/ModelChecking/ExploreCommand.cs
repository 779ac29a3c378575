using System.Diagnostics;
using Swarm.Core.Views;
using Swarm.Simulation.Runs;

namespace Swarm.Simulation.ModelChecking;

/// <summary>Explores one slot with four members, making each Byzantine in turn, and prints the coverage.</summary>
internal static class ExploreCommand
{
    private static readonly string[] s_options = ["--ballots", "--depth", "--states", "--seconds", "--byzantine"];

    internal static int Run(IReadOnlyList<string> args, Action<string> write)
    {
        string[] current = [.. args.Select(word => word == "--liar" ? "--byzantine" : word)]; // its former name
        Arguments arguments = Arguments.Parse(current, ["--after-decision", "--collector", "--restarts"], s_options);
        ExplorerOptions options = new()
        {
            LastBallot = (int)arguments.Number("--ballots", 2) - 1,
            IsAfterDecision = arguments.Has("--after-decision"),
            Mode = arguments.Has("--collector") ? AgreementMode.Collector : AgreementMode.AllToAll,
            Depth = (int)arguments.Number("--depth", int.MaxValue),
            States = (int)arguments.Number("--states", 2_000_000),
            Limit = TimeSpan.FromSeconds(arguments.Number("--seconds", 60)),
        };
        int[] ranks = arguments.Has("--byzantine") ? [(int)arguments.Number("--byzantine", 0)]
            : options.IsAfterDecision ? [-1, 1, 2, 3] : [-1, 0, 1, 3];
        bool restarts = options.IsAfterDecision || arguments.Has("--restarts");
        return ranks.All(rank => Explore(options with { ByzantineRank = rank, Restarts = restarts || rank < 0 }, write))
            ? 0 : 1;
    }

    private static bool Explore(ExplorerOptions options, Action<string> write)
    {
        Stopwatch watch = Stopwatch.StartNew();
        Explorer explorer = new(options);
        IReadOnlyList<string>? trace = explorer.Run();
        string who =
            (options.ByzantineRank < 0 ? "no Byzantine member" : $"member {options.ByzantineRank} is Byzantine")
            + (options.Restarts ? ", one may restart" : "");
        write($"{who}, "
            + $"{options.LastBallot + 1} ballots: {explorer.States:N0} states, {explorer.MovesMade:N0} moves, "
            + $"{explorer.Depth} deep, {(explorer.IsComplete ? "complete" : "cut off")}; "
            + $"{explorer.LocalStates:N0} states of single members, {explorer.StepsTaken:N0} steps taken, "
            + $"{watch.Elapsed.TotalSeconds:F1} s");
        foreach (string line in trace ?? [])
        {
            write($"  {line}");
        }

        return trace is null;
    }
}
