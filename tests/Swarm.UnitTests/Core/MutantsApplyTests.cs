using Swarm.Simulation.Mutants;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>The mutants still apply to the core's source. The simulator's <c>mutants</c> runs them.</summary>
public sealed class MutantsApplyTests
{
    private static readonly IReadOnlyList<Mutant> s_mutants =
        Mutant.Read(SourceTree.Repository.Files.Single(file => file.Path.EndsWith("mutants.txt")).Text);

    [Fact]
    public void There_are_enough_mutants_and_their_names_are_unique()
    {
        Assert.True(s_mutants.Count >= 15, $"only {s_mutants.Count} mutants");
        Assert.Equal(s_mutants.Count, s_mutants.Select(mutant => mutant.Name).Distinct().Count());
    }

    [Fact]
    public void Each_mutated_text_occurs_once_in_its_file()
    {
        List<string> wrong = [];
        foreach (Mutant mutant in s_mutants)
        {
            foreach ((string file, string from, string to) in mutant.Edits)
            {
                string path = $"src/{mutant.Project}/{mutant.PathOf(file)}";
                int times = SourceTree.Repository.Files.Single(known => known.Path == path).Text.Split(from).Length - 1;
                if (times != 1 || to.Length == 0)
                {
                    wrong.Add($"{mutant.Name}: {times} times in {file}: {from}");
                }
            }
        }

        Assert.Empty(wrong);
    }
}
