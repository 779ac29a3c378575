using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>What a checkpoint holds, and when the next attempt gets it.</summary>
public sealed class CheckpointFilesTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _alpha;
    private readonly TestSite _beta;

    public CheckpointFilesTests() => (_alpha, _beta) = (_net.Add("alpha"), _net.Add("beta"));

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task A_large_folder_arrives_with_empty_folders_modes_and_write_order()
    {
        RunOrder next = await InterruptAsync(
            "mkdir -p s/empty; cd s; seq 30 | xargs touch -d 2020-01-01; touch -d 2020-01-03 a; touch -d 2020-01-02 z; "
            + "chmod +x z; touch ../unsaved",
            "test -d s/empty -a -f s/30 -a -x s/z -a s/a -nt s/z -a s/z -nt s/1 -a ! -e unsaved");

        Assert.Null(next.Checkpoint!.Files.Files);
        await _beta.Succeed(next);
    }

    [Fact]
    public async Task Private_files_and_those_of_private_folders_stay_private()
    {
        RunOrder next = await InterruptAsync(
            "mkdir s; mkdir -m 700 s/own; echo 1 > s/own/a; echo 2 > s/b; chmod 600 s/b; echo 3 > s/c",
            "touch new; test $(stat -c %a s/own/a s/b s/c | tr -d '\\n') = 600600$(stat -c %a new)");

        await _beta.Succeed(next);
    }

    [Fact]
    public async Task What_was_removed_from_an_input_folder_does_not_come_back()
    {
        RunOrder next = await InterruptAsync("mv queue/todo queue/done", "test $(echo queue/*) = queue/done", "queue");

        await _beta.Succeed(next);
    }

    [Fact]
    public async Task A_path_may_start_at_the_agent_folder()
    {
        RunOrder next = await InterruptAsync("echo 1 > $SWARM_AGENTDIR/s", "test -f $SWARM_AGENTDIR/s", "@agentdir/s");

        await _beta.Succeed(next);
    }

    [Fact]
    public async Task An_attempt_starts_from_the_beginning_if_an_input_changed()
    {
        RunOrder next = await InterruptAsync("echo 1 > s", "test ! -e s");
        _alpha.Write("in", "changed");

        await _beta.Succeed(next);

        Assert.Contains(
            _beta.Seen,
            seen => seen is AgentInput.RunAdvanced { Report.Note: "starts from the beginning: its inputs changed" });
    }

    [Fact]
    public async Task An_attempt_starts_from_the_beginning_if_no_agent_holds_the_checkpoint()
    {
        RunOrder next = await InterruptAsync("echo 1 > s", "test ! -e s");
        OutputManifest lost = OutputManifest.Of([new OutputFile("s", 4, Digest.Of("lost"u8), false)]);

        await _beta.Succeed(next with { Checkpoint = next.Checkpoint! with { Files = lost } });
    }

    [Fact]
    public async Task A_link_out_of_the_workspace_is_not_saved()
    {
        string outside = _alpha.WriteOutside("private", "secret");

        RunOrder next = await InterruptAsync($"ln -s '{outside}' s", "true");

        Assert.Null(next.Checkpoint);
        Assert.Null(_alpha.Store.SizeOf(Digest.Of("secret"u8)));
    }

    [Theory]
    [InlineData("exec 3> s; echo half >&3")]
    [InlineData("trap '' TERM; exec 3> s; echo half >&3")]
    [InlineData("exec 3> s; trap 'echo flushed >&3; exit 143' TERM")]
    public async Task A_file_whose_writer_was_killed_is_not_saved(string line)
    {
        RunOrder next = await InterruptAsync(line, "true");

        Assert.Null(next.Checkpoint);
    }

    [Theory]
    [InlineData("exec 3>> s; echo whole >&3")]
    [InlineData("exec 3> s; trap 'echo whole >&3; exit 85' TERM")]
    public async Task A_log_and_a_file_that_a_handler_has_finished_are_saved(string line)
    {
        await _beta.Succeed(await InterruptAsync(line, "test $(cat s) = whole"));
    }

    [Fact]
    public async Task A_program_that_is_stopped_in_a_write_continues_from_its_spare()
    {
        string digest = Digest.Of("whole\n"u8).ToString()[^16..];
        string stored = $"until find '{_alpha.Root}' -name '*{digest}*' | grep -q .; do sleep 0.1; done";

        await _beta.Succeed(await InterruptAsync(
            $"echo whole > s; {stored}; exec 3> s; echo half >&3", "test $(cat s) = whole"));
    }

    [Fact]
    public async Task A_periodic_checkpoint_waits_until_its_file_is_closed()
    {
        string ready = Path.Combine(Path.GetDirectoryName(_alpha.Root)!, "ready");
        RunOrder order = Orders.Single(
            Orders.Sh("long", $"exec 3> s; echo half >&3; touch '{ready}'; until [ -e go ]; do sleep 0.1; done; "
                + "echo rest >&3; exec 3>&-; touch closed; sleep 600") with
            {
                Checkpoint = new CheckpointPolicy(["s"]),
            });
        _ = _alpha.Start(order);
        await Execution.TempFolder.WaitForFileAsync(ready);
        Workspace workspace = new(_alpha.Folders, order);
        using ContentPins.Scope pins = _alpha.Store.BeginPinScope();
        CheckpointFiles files = new(
            workspace, ["s"], _alpha.Staging.WatchFor(workspace), _alpha.Store,
            _alpha.Fabric.ManifestFetcherFor(order.Activity.Campaign, pins), TimeProvider.System);

        Assert.Null(await files.SnapshotAsync(isLast: false, default));
        await File.WriteAllTextAsync(workspace.PathOf("go"), "");
        await Execution.TempFolder.WaitForFileAsync(workspace.PathOf("closed"));

        Assert.Equal(Digest.Of("half\nrest\n"u8), Assert.Single((await files.SnapshotAsync(false, default))!).Digest);
    }

    // Runs the first line at alpha and preempts it. Returns the order of the attempt that runs the second line.
    private async Task<RunOrder> InterruptAsync(string first, string second, string path = "s")
    {
        _alpha.Write("queue/todo/1", "item");
        _alpha.Write("in", "input");
        string ready = Path.Combine(Path.GetDirectoryName(_alpha.Root)!, "ready");

        // A signal between a shell's fork and exec is lost, so the waiting process itself says that it is ready.
        string wait = $"(true > '{ready}'; exec sleep 600)";
        ActivitySpec spec = Orders.Sh(
            "long", $"if [ $SWARM_ATTEMPT = 1 ]; then {first}; {wait}; else {second}; fi")
            .Reads("alpha://in", "alpha://queue");
        CheckpointPolicy policy = new([path]) { Grace = TimeSpan.FromSeconds(3) };
        RunOrder order = Orders.Single(spec with { Checkpoint = policy });
        Task<ActivityOutcome> end = _alpha.Start(order);
        await Execution.TempFolder.WaitForFileAsync(ready);

        _alpha.Runner.Preempt(order.Activity, order.Attempt);

        ActivityOutcome.Released released = Assert.IsType<ActivityOutcome.Released>(await end);
        Assert.Equal(ErrorCode.Draining, released.Code);
        Assert.DoesNotContain(".Retry", released.Message);
        RunResult result = _alpha.Seen.OfType<AgentInput.RunEnded>().Single().Result;
        return order with { Attempt = order.Attempt.Next, Checkpoint = result.Checkpoint };
    }
}
