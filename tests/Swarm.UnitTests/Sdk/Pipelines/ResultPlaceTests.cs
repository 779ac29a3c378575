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
