using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Batch;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Execution;

/// <summary>Files for standard streams and failure patterns, for local programs and for batch jobs.</summary>
public sealed class StreamTests : IAsyncLifetime
{
    private const int MaxLogBytes = 1000;

    private readonly TempFolder _tools = new();
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public StreamTests()
    {
        foreach ((string name, string script) in ScriptedBatch.Commands)
        {
            _tools.Write(name, script + "\n", executable: true);
        }

        _net.Variables["PATH"] = $"{_tools.Path}:{Environment.GetEnvironmentVariable("PATH")}";
        _site = _net.Add("alpha", new ExecutionOptions { MaxLogBytes = MaxLogBytes });
        _site.Write("in", "abc\n");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _tools.Dispose();
    }

    [Theory]
    [InlineData("shell")]
    [InlineData("pbs")]
    public async Task Streams_go_to_files_without_the_cap_of_logs(string plugin)
    {
        ActivitySpec spec = Sh("run", "tr a-z A-Z; seq 1000; echo note >&2", "sub/out", "err").Reads("alpha://in") with
        {
            Plugin = plugin,
            StandardInput = "in",
            StandardOutput = "sub/out",
            StandardError = "err",
            FailurePatterns = ["ERROR"],
        };
        RunOrder[] orders =
            [Orders.Single(spec), Orders.Single(spec with { StandardError = "sub/out", Outputs = [spec.Outputs[0]] })];
        await Task.WhenAll(orders.Select(_site.Succeed));

        string output = $"ABC\n{string.Join('\n', Enumerable.Range(1, 1000))}\n";
        Assert.Equal(output, _site.Read($"campaigns/{orders[0].Activity.Campaign}/run/sub/out"));
        Assert.Equal("note\n", _site.Read($"campaigns/{orders[0].Activity.Campaign}/run/err"));
        Assert.Equal(output + "note\n", _site.Read($"campaigns/{orders[1].Activity.Campaign}/run/sub/out"));
    }

    [Theory]
    [InlineData("shell", "ERROR: no index", "stdout matches")]
    [InlineData("pbs", "fine", "cannot be checked")]
    public async Task A_matching_line_fails_a_program_that_exits_with_0(string plugin, string beyondCap, string why)
    {
        ActivityOutcome.Failed[] failed = await Task.WhenAll(
            Fail("printf 'fine\\nERROR: no index\\r\\n' >&2"),
            Fail("seq 1000; printf 'ERROR: no index'", output: "out"),
            Fail($"seq 1000; echo '{beyondCap}'; seq 100000"),
            Fail("echo broken >&2; exit 3", error: "err"));

        Assert.All(failed, one => Assert.Equal(ErrorCode.ExitCode, one.Code));
        Assert.Equal(
            "exit code 0, but stderr matches the failure pattern '^ERROR.*x$':\nERROR: no index", failed[0].Message);
        Assert.Contains("stdout matches", failed[1].Message, StringComparison.Ordinal);
        Assert.Contains(why, failed[2].Message, StringComparison.Ordinal);
        Assert.EndsWith("stderr ends:\nbroken", failed[3].Message, StringComparison.Ordinal);

        Task<ActivityOutcome.Failed> Fail(string line, string? output = null, string? error = null) =>
            _site.Fail(Orders.Single(Sh("run", line) with
            {
                Plugin = plugin,
                StandardOutput = output,
                StandardError = error,
                FailurePatterns = ["^ERROR.*x$"],
            }));
    }

    [Fact]
    public async Task A_map_fails_the_elements_that_match_and_refuses_one_output_file_for_all()
    {
        ActivitySpec map = Spec("map", ["sh", "-c", "cat; echo {index}"], null, ("count", "3")).Reads("alpha://in");

        ActivityOutcome.Failed matched = await _site.Fail(
            Orders.Single(map with { StandardInput = "in", FailurePatterns = ["^1$"] }));
        ActivityOutcome.Failed refused = await _site.Fail(Orders.Single(map with { StandardOutput = "out" }));

        Assert.StartsWith("1 of 3 elements failed: 1 ", matched.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.PluginRefused, refused.Code);
        Assert.Contains(".Stdout(...)", refused.Message, StringComparison.Ordinal);
    }

    [RequiresTool("podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task A_job_in_a_container_gets_its_standard_input()
    {
        using TempFolder folder = new();
        TestSite site = _net.Add("beta", PrivatePodman.OptionsIn(folder));
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));
        ActivitySpec job = Spec("pbs", ["cat"], "out", (CommonOptions.Container, "beta://image.tar"))
            .Reads("beta://image.tar", "alpha://in");

        OutputManifest made =
            await site.Succeed(Orders.Single(job with { StandardInput = "in", StandardOutput = "out" }));

        Assert.Equal(Digest.Of("abc\n"u8), Assert.Single(made.Files!).Digest);
    }

    [Fact]
    public async Task A_folder_is_refused_as_standard_input()
    {
        _site.Write("folder/f", "");

        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Sh("run", "cat").Reads("alpha://folder") with { StandardInput = "folder" }));

        Assert.Contains("standard input 'folder' is a folder", failed.Message, StringComparison.Ordinal);
    }
}
