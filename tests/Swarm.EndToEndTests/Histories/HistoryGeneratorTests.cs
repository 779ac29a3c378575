using Xunit;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Generating and shrinking histories, without daemons.</summary>
public sealed class HistoryGeneratorTests
{
    [Fact]
    [Trait("Tier", "Full")]
    public void Every_feature_is_drawn_and_open_faults_only_on_request()
    {
        IReadOnlyList<Part>[] with = Generate(150, includesOpenFaults: true);

        Assert.Empty(Features.All.Select(feature => feature.Name).Except(with.SelectMany(NamesOf)));
        Assert.DoesNotContain(Generate(50, includesOpenFaults: false), OpenFaults.AreMetBy);
        Assert.Empty(OpenFaults.All.SelectMany(open => open.Features).Except(with.SelectMany(NamesOf)));
    }

    [Fact]
    public async Task A_failing_history_shrinks_to_the_parts_and_the_size_that_it_needs()
    {
        const string Text =
            "file:1:3,gather:2:15,map:3:7,failing:4:1,edit-file:5:2,resume:6:9,edit-script:7:4,retry:8:1";

        IReadOnlyList<Part> small = await Shrinker.ShrinkAsync(
            [.. Text.Split(',').Select(Part.Parse)],
            maxTrials: 100,
            parts => Task.FromResult(
                parts.Any(part => part is { Feature: "gather", Size: >= 9 }) && NamesOf(parts).Contains("resume")));

        Assert.Equal("gather:2:9,resume:6:0", string.Join(',', small));
    }

    private static IEnumerable<string> NamesOf(IReadOnlyList<Part> parts) => parts.Select(part => part.Feature);

    private static IReadOnlyList<Part>[] Generate(int seeds, bool includesOpenFaults) =>
        [.. Enumerable.Range(1, seeds).Select(new HistoryGenerator(Features.All, includesOpenFaults).Generate)];
}
