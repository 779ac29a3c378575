using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using static Swarm.Sdk.StepFile;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>The places of results that dispatch refuses.</summary>
public sealed class ResultPlaceTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("S1", "S1/a.txt", "'y': it saves a result as 'S1/a.txt', but 'S1' is a result of 'x'")]
    [InlineData("S1/qc/a", "S1", "'x': it saves a result as 'S1/qc/a', but 'S1' is a result of 'y'")]
    [InlineData("plain", "b", "'plain': it saves a result as 'plain/o', but 'plain' is a result of 'x'")]
    [InlineData("plain/o", "b", "'plain': it saves a result as 'plain/o', but 'plain/o' is a result of 'x'")]
    public async Task A_result_may_not_lie_in_that_of_another_activity(string first, string second, string problem)
    {
        Campaign campaign = _folder.Start();
        campaign.Step("x").Bash($"echo > {Result(first)}");
        campaign.Step("y").Bash($"echo > {Result(second)}");
        campaign.Step("plain").Bash($"echo > {Out("o")}");

        Assert.Contains(problem, await RefusalOf(campaign));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_results_may_not_go_into_an_input_folder(bool isLocal)
    {
        _folder.Write("reads/a.fq");
        Campaign campaign = _folder.Start(new() { IsLocal = isLocal, Results = _folder.PathOf("reads/new/out") });
        campaign.Step("s").Bash($"ls {new UserFile(_folder.PathOf("reads"))} > {Result("list")}");

        Assert.Contains("which the results would change; give --results a folder outside", await RefusalOf(campaign));
    }

    [Fact]
    public async Task An_empty_cell_is_no_key()
    {
        Campaign campaign = _folder.Start();
        SampleSheet sheet = campaign.ReadSheet(_folder.Write("s.csv", "sample,reads\na,a.fq\n,b.fq\n"));
        campaign.Step("n", sheet[1]["sample"]).Bash($"true");

        Assert.Contains(
            "has no value in the column 'sample' of line 3",
            Assert.Throws<SwarmException>(() => sheet.By("sample")).Message);
        Assert.Contains("'n-': its only key is empty", await RefusalOf(campaign));
    }

    [Fact]
    public async Task Keys_that_give_one_name_are_both_named()
    {
        Campaign campaign = _folder.Start();
        campaign.Step("x", "a-b", "c").Bash($"true");
        campaign.Step("x", "a", "b-c").Bash($"true");
        campaign.Step("y", "a/b").Bash($"true");
        campaign.Step("y", "a_b").Bash($"true");

        string refusal = await RefusalOf(campaign);

        Assert.Contains("""Step("x", "a-b", "c") and Step("x", "a", "b-c") give the same name""", refusal);
        Assert.Contains("""Step("y", "a/b") and Step("y", "a_b") give the same name""", refusal);
        Assert.DoesNotContain("unique name", refusal);
    }

    [Theory]
    [InlineData("a.fq", true)]
    [InlineData("a.fq", false)]
    [InlineData("reads/b.fq", true)]
    [InlineData("alias/b.fq", false)]
    [InlineData("linked.fq", true)]
    [InlineData("linked.fq", false)]
    [InlineData("sheet.csv", true)]
    [InlineData("params.yaml", true)]
    [InlineData("pipeline/campaign.cs", true)]
    public async Task A_result_may_not_replace_an_input(string place, bool isLocal)
    {
        _folder.Write("reads/b.fq");
        _folder.Write("other.txt");
        File.CreateSymbolicLink(_folder.PathOf("reads/c.fq"), _folder.Write("linked.fq"));
        Directory.CreateSymbolicLink(_folder.PathOf("alias"), "reads");

        Assert.Contains(
            $"its result would replace '{_folder.PathOf(place)}', which is an input of the campaign; give --results",
            await RefusalOf(Saving(place)));
        Assert.Single((await GraphOf(Saving("other.txt"))).Activities);

        Campaign Saving(string path)
        {
            Campaign campaign = _folder.Start(
                new() { IsLocal = isLocal, Results = _folder.PathOf(""), Files = [_folder.Write("params.yaml")] });
            _folder.Write("a.fq");
            UserFile file = campaign.ReadSheet(_folder.Write("sheet.csv", "id,reads\ns,a.fq\n"))[0].File("reads");
            campaign.Step("s").Bash($"cat {file} {new UserFile(_folder.PathOf("reads"))}/* > {Result(path)}");
            return campaign;
        }
    }
}
