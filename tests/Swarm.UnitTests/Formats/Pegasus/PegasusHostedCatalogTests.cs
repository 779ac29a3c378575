using System.Net;
using System.Net.Sockets;
using System.Text;
using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Plugins.Pegasus;
using Xunit;

namespace Swarm.UnitTests.Formats.Pegasus;

/// <summary>Site catalogs from a repository, which is a server on loopback.</summary>
public sealed class PegasusHostedCatalogTests : IDisposable
{
    private const string OneJob = "jobs: [{id: a, name: tool}]";
    private const string TaggedJob = "jobs: [{id: a, name: tool, profiles: {pegasus: {tag: big}}}]";

    private const string Campus = """
        sites:
        - name: condorpool
          directories: [{type: sharedScratch, path: /campus/scratch}]
          profiles: {condor: {grid_resource: batch slurm}, pegasus: {queue: short, project: "${GRANT}"}}
          x-tags: [{name: big, profiles: {pegasus: {queue: wide, gpus: 1}}}]
        """;

    private const string Overlay = """
        sites:
        - name: condorpool
          profiles: {pegasus: {queue: long}}
          x-tags: [{name: big, profiles: {pegasus: {gpus: 2}}}]
        """;

    private readonly WorkflowFolder _folder = new();
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public PegasusHostedCatalogTests()
    {
        _server.Start();
        _folder.Options = new() { FollowsPlanner = true };
        _folder.Write("pegasus.properties", $"""
            pegasus.catalog.site.repo.file = campus.yml
            pegasus.catalog.site.repo = {Address}
            env.GRANT = lab
            """);
    }

    private string Address => $"http://{_server.LocalEndpoint}/";

    public void Dispose()
    {
        _server.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_catalog_is_downloaded_once()
    {
        Task<string?> request = ServeAsync(200, "\uFEFF" + Campus.ReplaceLineEndings("\r\n"));

        Assert.Equal(["slurm short lab 0"], Plan(OneJob));
        Assert.Equal("GET /5.1/conf/campus.yml HTTP/1.1", await request);

        _server.Stop();
        Assert.Equal(["slurm short lab 0"], Plan(OneJob));
        _folder.AssertWarnings();
    }

    [Fact]
    public void The_users_catalog_changes_it_key_by_key_also_for_tags_and_sub_workflows()
    {
        _folder.Write("campus.yml", Campus);
        _folder.Write("sites.yml", Overlay);
        _folder.WriteWorkflow(TaggedJob, "inner.yml");

        string[] jobs = Plan("""
            jobs:
            - {id: a, name: tool}
            - {id: b, name: tool, profiles: {pegasus: {tag: huge}}}
            - {id: s, type: pegasusWorkflow, file: inner.yml}
            """);

        Assert.Equal(["slurm long lab 0", "slurm long lab 0", "slurm wide lab 2"], jobs);
        _folder.AssertWarnings("workflow.yml:5: the tag 'huge' is ignored");
        Assert.StartsWith(
            "/campus/scratch/",
            _folder.Import("profiles: {pegasus: {data.configuration: sharedfs}}\n" + OneJob).Activities[0].Arguments[2],
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_generated_sub_workflow_inherits_it()
    {
        _folder.Write("campus.yml", Campus);
        _folder.Write("sites.yml", Overlay);
        _folder.WriteWorkflow(TaggedJob, "agent/made.yml");
        ActivitySpec converter = _folder
            .Import("jobs: [{id: w, name: tool, stdout: made.yml}, {id: s, type: pegasusWorkflow, file: made.yml}]")
            .Activities.Single(one => one.Plugin == "pegasus");
        Inheritance outer = Inheritance.Parse(converter.Options["context"]);

        SubCampaign made = new PegasusImporter(outer.Options, _ => null)
            .ImportGenerated(outer, _folder.PathOf("agent"), CancellationToken.None);

        Assert.Empty(new PegasusPlugin().Check(converter));
        Assert.Equal(["slurm wide lab 2"], Describe(made.Activities));
    }

    [Theory]
    [InlineData(404, 0, "the server answered 404")]
    [InlineData(200, 0, "it is not a site catalog (campus.yml:1: the file is not a YAML mapping)")]
    [InlineData(200, CatalogDownload.MaxBytes, "it is larger than 1 MiB")]
    public async Task A_failed_download_is_an_error_unless_there_is_an_old_copy(int status, int unsentBytes, string why)
    {
        string problem = $"cannot be copied from '{Address}5.1/conf/campus.yml': {why}; ";
        Task served = ServeAsync(status, "<p>Log in</p>", unsentBytes);
        _folder.AssertErrors(OneJob, $"pegasus.properties:1: the hosted site catalog 'campus.yml' {problem}correct");
        await served;

        File.SetLastWriteTimeUtc(_folder.Write("campus.yml", Campus), DateTime.UnixEpoch);
        served = ServeAsync(status, "<p>Log in</p>", unsentBytes);
        Assert.Equal(["slurm short lab 0"], Plan(OneJob));
        _folder.AssertWarnings($"pegasus.properties:1: the hosted site catalog {problem}the earlier copy");
        await served;
    }

    [Fact]
    public async Task A_syntax_error_in_a_download_is_given_with_its_line()
    {
        Task served = ServeAsync(200, "sites:\n\t- name: a");

        Assert.Contains("campus.yml:2", Assert.Throws<CampaignInvalidException>(() => Plan(OneJob)).Message);
        await served;
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_download_that_stalls_ends()
    {
        Task served = ServeAsync(200, "sites:", unsentBytes: 10);

        IOException late =
            Assert.Throws<IOException>(() => CatalogDownload.Read(Address, TimeSpan.FromSeconds(5), default));

        Assert.Equal("it did not arrive within 5 s", late.Message);
        await served;
    }

    [Fact]
    public void An_outdated_copy_is_replaced_and_kept()
    {
        _folder.Write("campus.yml", "edited");
        _folder.Write("mirror/5.1/conf/campus.yml", Campus);
        _folder.Options = _folder.Options with
        {
            Definitions =
            [
                new("pegasus.catalog.site.repo", "file://" + _folder.PathOf("mirror")),
                new("pegasus.catalog.site.repo.interval", "0"),
            ],
        };

        Assert.Equal(["slurm short lab 0"], Plan(OneJob));
        _folder.AssertWarnings("pegasus.properties:1: the hosted site catalog has replaced a copy that differs");
        Assert.Equal(["slurm short lab 0"], Plan(OneJob));
        _folder.AssertWarnings();
        Assert.Equal("edited", File.ReadAllText(_folder.PathOf("campus.yml.old")));
    }

    [Fact]
    public void Nothing_is_downloaded_to_another_folder_or_without_the_planner()
    {
        _folder.Options = _folder.Options with { Definitions = [new("pegasus.catalog.site.repo.file", "a/b.yml")] };
        _folder.AssertErrors(OneJob, "-D: the hosted site catalog 'a/b.yml' is not a file name");

        _folder.Options = new();
        _folder.Import(OneJob);
        _folder.AssertWarnings("pegasus.properties:1: without --as-pegasus");
        Assert.False(_server.Pending());
    }

    private static string[] Describe(IEnumerable<ActivitySpec> activities) =>
    [
        .. activities.Where(one => one.Plugin != "noop")
            .Select(job => $"{job.Plugin} {job.Options["queue"]} {job.Options["account"]} {job.Resources.Gpus}"),
    ];

    private string[] Plan(string jobs) => Describe(_folder.Import(jobs).Activities);

    // Answers one request while the import blocks the test's thread, and returns its first line.
    private Task<string?> ServeAsync(int status, string body, int unsentBytes = 0) => Task.Run(async () =>
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        using TcpClient client = await _server.AcceptTcpClientAsync(limit.Token);
        using StreamReader reader = new(client.GetStream());
        string? request = await reader.ReadLineAsync(limit.Token);
        int length = Encoding.UTF8.GetByteCount(body) + unsentBytes;
        await reader.BaseStream.WriteAsync(
            Encoding.UTF8.GetBytes($"HTTP/1.1 {status} X\r\nContent-Length: {length}\r\n\r\n{body}"), limit.Token);

        // The client hangs up, perhaps with a reset.
        Task closed = reader.ReadToEndAsync(limit.Token);
        await Task.WhenAny(closed);
        Assert.False(closed.IsCanceled);
        return request;
    });
}
