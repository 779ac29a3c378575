using System.Text.Json;
using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>The solution filter that the default test run builds.</summary>
public sealed class SolutionFilterTests
{
    [Fact]
    public void The_default_run_builds_every_project_but_those_of_the_benchmarks_and_the_browser()
    {
        using JsonDocument filter = JsonDocument.Parse(SourceTree.Repository.Find("tests/default.slnf")!.Text);
        IEnumerable<string> built = filter.RootElement.GetProperty("solution").GetProperty("projects").EnumerateArray()
            .Select(project => Path.GetFileNameWithoutExtension(project.GetString()!));
        IEnumerable<string> all = Regex.Matches(SourceTree.Repository.Find("Swarm.sln")!.Text, @"([\w.]+)\.csproj")
            .Select(match => match.Groups[1].Value);

        Assert.Equal(
            ["Swarm.Benchmarks", "Swarm.BrowserTests", "Swarm.Faults", "Swarm.Optimum"],
            all.Except(built).Order(StringComparer.Ordinal));
    }
}
