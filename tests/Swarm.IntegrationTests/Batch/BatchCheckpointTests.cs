using System.Text;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>Checkpoints and raised limits of a job in a scripted batch system.</summary>
public sealed class BatchCheckpointTests
{
    private const string KillAfterGrace =
        """kill $p; until [ "$(find "$list.late" -newer state 2>/dev/null)" ]; do sleep 0.1; done;""";

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_lost_job_continues_from_its_checkpoint_and_is_submitted_with_its_raised_limits()
    {
        const string Line = """
            [ -e state ] && exit; echo 1 > state
            p=$PPID; until grep -q 'job0/scrip[t]' /proc/$p/cmdline; do p=$(cut -d' ' -f4 /proc/$p/stat); done
            list=$(dirname "$(tr '\0' '\n' </proc/$p/cmdline | tail -n 1)").scans/writing
            until [ "$(find "$list" -newer state 2>/dev/null)" ]; do sleep 0.1; done
            kill -9 $p
            """;
        using TempFolder tools = new();
        await using TestNet net = TestNet.Create();
        net.Variables["PATH"] = $"{tools.Below("")}:{Environment.GetEnvironmentVariable("PATH")}";
        foreach ((string name, string script) in ScriptedBatch.Commands)
        {
            tools.Write(name, script + "\n", executable: true);
        }

        tools.Write(
            "bsub",
            ScriptedBatch.Commands["bsub"] + "\n{ echo \"$words\"; cat \"$script\"; } > request\n",
            executable: true);
        TestSite site = net.Add("alpha");
        RunOrder order = Orders.Single(Orders.Spec("lsf", ["sh", "-c", Line], null) with
        {
            Resources = new Resources(1000, 111 << 20),
            Checkpoint = new CheckpointPolicy(["state"]),
        });
        Assert.Equal(ErrorCode.JobLost, (await site.Fail(order)).Code);

        await site.Succeed(order with
        {
            Attempt = order.Attempt.Next,
            Adjusted = order.Spec with { Resources = new Resources(1000, 222 << 20) },
            Checkpoint = site.Seen.OfType<AgentInput.RunEnded>().Single().Result.Checkpoint,
        });

        Assert.Contains("222M", File.ReadAllText(tools.Below("request")), StringComparison.Ordinal);
    }

    // The writer is dead when the agent looks, so only the job's own list shows that it had not finished.
    [Theory]
    [InlineData("exec 3> state", false)]
    [InlineData("exec 3>> state", true)]
    [InlineData("true > state; exec 3> other", true)]
    [InlineData("exec 3> other", false, "exec 3> state; echo half >&3;")]
    [InlineData("trap 'echo whole > state' TERM; exec 3> other", true, KillAfterGrace)]
    [InlineData("trap 'exec 4> state' TERM; exec 3> other", false, KillAfterGrace)]
    public async Task A_lost_job_leaves_no_checkpoint_that_it_was_writing(string open, bool isSaved, string late = "")
    {
        OutputManifest? saved = await EndJobAsync(open, $"{late} kill -9 $p");

        Assert.Equal(isSaved, saved is not null);
    }

    // Slurm signals all processes at once, so the writer is dead before the job could look again.
    [Theory]
    [InlineData("", "exec 3> state; echo half >&3; kill $p $$", "old")]
    [InlineData("", "rm state; exec 3> state; echo half >&3; kill $p; sleep 60", "old")]
    [InlineData("trap 'echo whole > state; trap - TERM; kill $$' TERM;", "kill $p $$", "whole")]
    public async Task A_write_just_before_the_signal_counts_only_with_a_handler(string trap, string end, string state)
    {
        // The agent has the spare once its content is in the store.
        string digest = Digest.Of("old\n"u8).ToString()[^16..];
        string stored = $"until find \"$root\" -name '*{digest}*' | grep -q .; do sleep 0.1; done";

        OutputManifest? saved = await EndJobAsync($"{trap} echo old > state; {stored}; exec 3> other", end);

        Assert.Equal(Digest.Of(Encoding.ASCII.GetBytes($"{state}\n")), Assert.Single(saved!.Files!).Digest);
    }

    [Fact]
    public async Task A_state_that_is_replaced_faster_than_the_job_looks_is_saved()
    {
        string digest = Digest.Of("whole\n"u8).ToString()[^16..];
        string start = $"""
            while kill -0 $$; do echo whole > new; mv new state; sleep 0.01; done 2>/dev/null &
            until find "$root" -name '*{digest}*' | grep -q .; do sleep 0.1; done; exec 3> other
            """;

        OutputManifest? saved = await EndJobAsync(start, "kill $p $$");

        Assert.Equal(Digest.Of("whole\n"u8), Assert.Single(saved!.Files!).Digest);
    }

    // The neighbour has the same numbers of activity and attempt.
    [Theory]
    [InlineData("trap exit TERM", "exec 3> state; echo half >&3; kill $p $$", false)]
    [InlineData("exec 3> state", "kill -9 $p", true)]
    public async Task A_job_of_another_campaign_on_its_node_says_nothing_about_a_checkpoint(
        string neighbour, string end, bool isSaved)
    {
        string start = $$"""
            other=$root/other/0.1/view; mkdir -p "$other"
            (cd "$other"; {{neighbour}}; touch ready; while kill -0 $$; do sleep 0.1; done) >/dev/null 2>&1 &
            until [ -e "$other/ready" ]; do sleep 0.1; done; {{(isSaved ? "true > state;" : "")}} exec 3> other
            """;

        Assert.Equal(isSaved, await EndJobAsync(start, end) is not null);
    }

    private static async Task<OutputManifest?> EndJobAsync(string beforeScan, string afterScan)
    {
        string line = $$"""
            {{beforeScan}}; echo half >&3; touch opened
            p=$PPID; until grep -q 'job0/scrip[t]' /proc/$p/cmdline; do p=$(cut -d' ' -f4 /proc/$p/stat); done
            list=$(dirname "$(tr '\0' '\n' </proc/$p/cmdline | tail -n 1)").scans/writing
            until [ "$(find "$list" -newer opened 2>/dev/null)" ]; do sleep 0.1; done
            {{afterScan}}
            """;
        using TempFolder tools = new();
        await using TestNet net = TestNet.Create();
        net.Variables["PATH"] = $"{tools.Below("")}:{Environment.GetEnvironmentVariable("PATH")}";
        foreach ((string name, string script) in ScriptedBatch.Commands)
        {
            tools.Write(name, script + "\n", executable: true);
        }

        TestSite site = net.Add("alpha");
        line = $"root='{site.Root}'; {line}";
        await site.Fail(Orders.Single(
            Orders.Spec("lsf", ["sh", "-c", line], null) with { Checkpoint = new CheckpointPolicy(["state"]) }));

        return site.Seen.OfType<AgentInput.RunEnded>().Single().Result.Checkpoint?.Files;
    }

    [Fact]
    public void A_file_that_has_changed_since_the_scan_of_another_host_may_be_half_written()
    {
        using TempFolder folder = new();
        string root = Path.GetDirectoryName(folder.Write("closed", ""))!;
        using FileStream open = File.Create(folder.Below("open"));
        Assert.False(MayBeWriting("open", long.MaxValue));

        Assert.True(RemoteWriters.TryScan(root));

        Assert.True(MayBeWriting("open", 0) && MayBeWriting("closed", long.MaxValue));
        Assert.False(MayBeWriting("closed", 0));

        bool MayBeWriting(string name, long written) =>
            RemoteWriters.MayBeWriting(root, new Dictionary<string, long> { [name] = written });
    }
}
