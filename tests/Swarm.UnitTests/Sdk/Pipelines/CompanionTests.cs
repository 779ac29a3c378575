using Swarm.Model;
using Swarm.Sdk;
using Xunit;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>An index is staged beside its file, and never beside another sample's.</summary>
public sealed class CompanionTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("n/x.bai t/x.bai t/x.bam n/x.bam", "", "n:in/x.bai t:in/2/x.bai t:in/2/x.bam n:in/x.bam")]
    [InlineData("n/x.bai t/x.bam n/x.bam", "", "n:in/x.bai t:in/2/x.bam n:in/x.bam")]
    [InlineData("t/x.bam n/x.bam i/x.bai r/g.fa", "", "t:in/x.bam n:in/2/x.bam i:in/3/x.bai r:in/g.fa")]
    [InlineData("t/x.bam i/x.bai", "", "t:in/x.bam i:in/x.bai")]
    [InlineData("t/x.bam", "t/x.bam.bai t/notes", "t:in/x.bam t:x.bam.bai t:in/x.bam.bai t:notes")]
    [InlineData("t/x.bam n/x.bam", "n/x.bai t/x.bai", "t:in/x.bam n:in/2/x.bam n:in/2/x.bai t:in/x.bai")]
    public async Task Files_from_one_folder_stay_together(string inScript, string read, string expected)
    {
        Campaign campaign = _folder.Start();
        campaign.Step("s").Bash($"t {Files(inScript)}").Reads(Files(read));

        Assert.Equal(expected, Layout((await GraphOf(campaign)).Activities[0]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Companions_follow_their_file(bool isLocal)
    {
        Campaign campaign = _folder.Start(new() { IsLocal = isLocal });
        UserFile[] files = Files("a/g.fa b/g.fa a/g.fa.fai b/g.fa.fai b/g.dict");
        (UserFile a, UserFile b) = (files[0].WithCompanions(".fai"), files[1].WithCompanions(".fai", "^.dict"));
        campaign.Step("both").Bash($"t {files[0]} {b} {a}");
        campaign.Step("renamed").Bash("t").Reads(b.As("ref/h.fasta"));
        campaign.Step("remote").Bash($"t {new UserFile("hpc://c/g.fa").WithCompanions(".fai")}");

        Assert.Equal(
            [
                "a:in/g.fa b:in/2/g.fa b:in/2/g.fa.fai b:in/2/g.dict a:in/g.fa.fai",
                "b:ref/h.fasta b:ref/h.fasta.fai b:ref/h.dict",
                "c:in/g.fa c:in/g.fa.fai",
            ],
            (await GraphOf(campaign)).Activities.Select(Layout));
    }

    [Fact]
    public async Task An_index_whose_own_file_is_not_read_stays_apart()
    {
        Campaign campaign = _folder.Start();
        campaign.Step("s").Bash($"t {Files("t/x.bam n/x.bai n/x.bam")[..2]}");

        Assert.Equal("t:in/x.bam n:in/2/x.bai", Layout((await GraphOf(campaign)).Activities[0]));
    }

    [Fact]
    public async Task Writable_files_of_one_name_stay_apart_and_a_plain_mention_needs_a_name()
    {
        Campaign campaign = _folder.Start();
        UserFile[] files = Files("t/x n/x");
        campaign.Step("s").Bash($"t {files[0].Writable()} {files[1].Writable()} {files[1].Writable()}");
        campaign.Step("named").Bash($"t {files[0].Writable()} {files[0].As("before")}");
        Campaign both = _folder.Start();
        both.Step("both").Bash($"t {files[0].Writable()} {files[0]}");

        Assert.Equal(["t:x n:in/1/x", "t:x t:before"], (await GraphOf(campaign)).Activities.Select(Layout));
        CampaignInvalidException refused = await Assert.ThrowsAsync<CampaignInvalidException>(() => GraphOf(both));
        Assert.Contains("it names 'x' with and without .Writable()", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_read_only_file_is_staged_where_the_unmarked_one_would_be()
    {
        Campaign campaign = _folder.Start();
        UserFile[] files = Files("t/x.bam n/x.bam n/x.bai");
        campaign.Step("script").Bash($"t {files[0].ReadOnly()} {files[1].ReadOnly()} {files[2]}");
        campaign.Step("reads").Bash("t").Reads(files[0].ReadOnly());
        campaign.Step("named").Bash($"t {files[0].ReadOnly().As("x.bam")}");

        CampaignGraph graph = await GraphOf(campaign);

        Assert.Equal(["t:in/x.bam n:in/2/x.bam n:in/2/x.bai", "t:x.bam", "t:x.bam"], graph.Activities.Select(Layout));
        Assert.Equal(4, graph.Activities.Sum(activity => activity.Inputs.Count(input => input.IsReadOnly)));
    }

    [Fact]
    public void A_reference_takes_the_marks_of_an_input()
    {
        Input input = "activity://make/x";

        Assert.Equal(input.As("y"), "activity://make/x".As("y"));
        Assert.Equal(input.IfCompleted(), "activity://make/x".IfCompleted());
    }

    [Fact]
    public async Task A_missing_or_unnameable_companion_is_refused()
    {
        Campaign campaign = _folder.Start();
        campaign.Step("s").Bash($"t {Files("t/x.bam")[0].WithCompanions(".bai")}");

        Assert.Contains("t/x.bam.bai', which does not exist", await RefusalOf(campaign));
        Assert.Throws<SwarmException>(() => new UserFile("https://example.org/x.bam?v=2").WithCompanions(".bai"));
    }

    private static string Layout(ActivitySpec spec) =>
        string.Join(' ', spec.Inputs.Select(input => $"{input.Ref}".Split('/')[^2] + $":{input.Name}"));

    private UserFile[] Files(string paths) =>
        [.. paths.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(path => new UserFile(_folder.Write(path)))];
}
