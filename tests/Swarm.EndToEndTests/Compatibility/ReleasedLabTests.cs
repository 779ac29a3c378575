using Xunit;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>The experiment files and lab results of the releases.</summary>
public sealed class ReleasedLabTests
{
    [Theory]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    public async Task Lab_results_keep_their_layout_and_compare_with_released_ones(string release)
    {
        await using TestHome home = new();
        ReleasedFixture.ExtractTo(release, home.Folder);

        (await home.RunAsync("lab", "run", "experiment.yaml", "--to", "today")).AssertSuccess();
        (await home.RunAsync("lab", "compare", "lab", "today", "--to", "both")).AssertSuccess();

        Assert.Empty(LayoutOf(home.File("lab")).Except(LayoutOf(home.File("today"))));
        Assert.Equal(1 + 2 + 2, File.ReadAllLines(home.File("both/runs.csv")).Length);
    }

    // The files, and the columns of each table.
    private static IEnumerable<string> LayoutOf(string folder) =>
        from file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        where Path.GetFileName(Path.GetDirectoryName(file)) != "runs"
        from column in Path.GetExtension(file) == ".csv" ? File.ReadLines(file).First().Split(',') : [""]
        select $"{Path.GetRelativePath(folder, file)} {column}";
}
