using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Empty folders, optional outputs and patterns, from the producer to a reader at another agent.</summary>
public sealed class OutputKindsTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _alpha;
    private readonly TestSite _beta;

    public OutputKindsTests() => (_alpha, _beta) = (_net.Add("alpha"), _net.Add("beta"));

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData(1)]
    [InlineData(OutputManifest.MaxInline)]
    public async Task Empty_folders_are_published_and_reach_a_reader(int files)
    {
        CampaignGraph graph = Graph(
            [],
            Sh("make", $"mkdir -p obs.ms/TABLE obs.ms/EMPTY hits; cd */TABLE; touch $(seq {files})", "obs.ms", "hits"),
            Sh("read", "test -d obs.ms/EMPTY && test -f obs.ms/TABLE/1 && test -d hits").Reads("activity://make"),
            Sh("part", "test -d EMPTY").Reads("activity://make/obs.ms/EMPTY"),
            Spec("transfer", [], "beta://copy").Reads("activity://make/obs.ms") with { Name = "move" });
        OutputManifest made = await _alpha.Succeed(Of(graph, "make"));
        foreach (string reader in new[] { "read", "part", "move" })
        {
            await _beta.Succeed(Of(graph, reader, 1, ("make", _alpha.Agent, made)));
        }

        Assert.True(Directory.Exists($"{_alpha.Root}/campaigns/{graph.Id}/make/obs.ms/EMPTY"));
        Assert.True(Directory.Exists($"{_alpha.Root}/campaigns/{graph.Id}/make/hits"));
        Assert.True(Directory.Exists($"{_beta.Root}/copy/EMPTY"));
    }

    [Fact]
    public async Task Empty_folders_at_an_agent_are_read_there_and_elsewhere()
    {
        _alpha.Write("raw/f", "1");
        Directory.CreateDirectory($"{_alpha.Root}/raw/deep/empty");
        Directory.CreateDirectory($"{_alpha.Root}/nothing");
        foreach (TestSite site in new[] { _alpha, _beta })
        {
            await site.Succeed(Orders.Single(
                Sh("read", "test -d raw/deep/empty && test -d nothing").Reads("alpha://raw", "alpha://nothing")));
        }
    }

    [Fact]
    public async Task A_gather_gets_the_optional_outputs_that_were_written()
    {
        string[] samples = ["s1", "s2", "s3"];
        ActivitySpec gather = Sh("gather", "test -d s2 && test ! -e one && cat */hits.txt > all", "all") with
        {
            Inputs =
            [
                .. samples.Select(name => new ActivityInput(new DataRef.Output(name, ""), name)),
                new ActivityInput(new DataRef.Output("s2", "hits.txt"), "one"),
            ],
        };
        CampaignGraph graph = Graph([], [gather, .. samples.Select(name =>
            Sh(name, $"[ {name} = s2 ] || echo {name} > hits.txt", "hits.txt") with
            {
                OptionalOutputs = [DataRef.Parse("hits.txt")],
            })]);
        List<(string, AgentId, OutputManifest)> made = [];
        foreach (string name in samples)
        {
            made.Add((name, _alpha.Agent, await _alpha.Succeed(Of(graph, name))));
        }

        await _beta.Succeed(Of(graph, "gather", 1, [.. made]));

        Assert.Equal("s1\ns3\n", _beta.Read($"campaigns/{graph.Id}/gather/all"));
    }

    [Theory]
    [InlineData("part_*.txt", "part_a.txt part_b.txt")]
    [InlineData("part_[!a].tx?", "part_b.txt")]
    [InlineData("**/*.txt", "d/e/x.txt part_a.txt part_b.txt")]
    [InlineData("d/**", "d/e/x.txt d/y.csv")]
    [InlineData("?", "d/e/x.txt d/y.csv")]
    [InlineData(".*", ".hidden.txt")]
    public async Task A_pattern_keeps_what_matches_but_no_input(string glob, string expected)
    {
        _alpha.Write("part_in.txt", "1");
        RunOrder order = Orders.Single(
            Sh("split", "mkdir -p d/e; touch part_a.txt part_b.txt .hidden.txt d/e/x.txt d/y.csv")
                .Reads("alpha://part_in.txt") with
            { OutputPatterns = [new OutputPattern(glob), new OutputPattern("*.none", IsOptional: true)] });

        OutputManifest made = await _alpha.Succeed(order);

        Assert.Equal(expected.Split(' '), made.Files!.Select(file => file.Path));
        Assert.All(made.Files!, file => Assert.True(
            _alpha.Has($"campaigns/{order.Activity.Campaign}/split/{file.Path}")));
    }

    [Fact]
    public async Task A_missing_output_is_reported_with_what_was_created_and_the_kept_workspace()
    {
        _alpha.Write("input.txt", "1");

        ActivityOutcome outcome = await _alpha.Start(Orders.Single(
            Sh("sum", "touch summary.tsv", "sumary.tsv").Reads("alpha://input.txt") with
            {
                OutputPatterns = [new OutputPattern("*.png")],
            }));

        string[] lines = Assert.IsType<ActivityOutcome.Failed>(outcome).Message.Split('\n');
        Assert.Contains(
            "did not create 'sumary.tsv' or a file that matches '*.png'", lines[0], StringComparison.Ordinal);
        Assert.Equal("it created 'summary.tsv'", lines[1]);
        Assert.True(File.Exists($"{lines[2].Split("workspace kept on alpha: ")[1]}/summary.tsv"));
    }

    [Fact]
    public async Task A_pattern_that_is_declared_as_a_name_gets_a_hint()
    {
        ActivityOutcome.Failed failed = await _alpha.Fail(Orders.Single(Sh("split", "touch part_a", "part_*")));

        Assert.Contains(".WritesMatching", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_bytes_that_moved_count_as_staged()
    {
        _alpha.Write("program", new string('x', 1000));
        ActivitySpec spec = Sh("use", "true").Reads("alpha://program");

        ActivityOutcome[] together =
            await Task.WhenAll(_beta.Start(Orders.Single(spec)), _beta.Start(Orders.Single(spec)));
        ActivityOutcome later = await _beta.Start(Orders.Single(spec));

        Assert.Equal(1000, together.Cast<ActivityOutcome.Succeeded>().Sum(one => one.Figures.StagedBytes));
        Assert.Equal(0, Assert.IsType<ActivityOutcome.Succeeded>(later).Figures.StagedBytes);
    }
}
