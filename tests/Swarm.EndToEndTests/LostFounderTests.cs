using System.Globalization;
using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Swarms of <c>swarm init</c> lose their log, and are repaired with the printed commands.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class LostFounderTests(TestPrograms programs) : IClassFixture<TestPrograms>
{
    // 3206 is the repair of a race in nats-server, which any start on a busy host may need (MuteReplicaTests).
    private const string Failure = @" fail: | warn: .*(\[(300[1245]|1109|32(?!06)\d\d)\]|pool is full)";

    private static string[] Flags => ["--port", "0", "--set", "listen=127.0.0.1", .. Replicas.Launch.Flags];

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task The_standby_continues_from_its_backup_and_the_founders_agents_outlive_its_revocation()
    {
        await using TestHome first = new(), hpc = new(), edge = new();
        string founded = (await InitAsync(first)).Error;
        Assert.Matches("CA has one copy.*swarm ca save", founded);
        Assert.Contains("kept on two hosts", founded);
        await CompleteAsync(first, "early", "echo 42 > answer", "--writes", "answer");
        Assert.Contains("results have one copy", (await RunAsync(first, "status")).Output);
        Assert.Matches("loses it with that disk", await JoinAsync(first, edge, "edge"));
        Assert.Matches("hpc keeps a verified backup", await JoinAsync(first, hpc, "hpc --trusted"));
        string key = (await RunAsync(first, "ca save -o quiet")).Output;
        (await hpc.RunAsync("pool", "recover", "--force")).AssertRefused(2, "still answers");
        await Until.HoldsAsync(
            async () => !(await first.RunAsync("status")).Output.Contains("copies:"), Replicas.Timeout, "it is copied");

        await Processes.EndAsync(first.Folder);

        // The status reports the file's time, which must not promise more than the backup holds.
        string backup = $"{hpc.StateOf("hpc")}/standby.tar";
        string created =
            Regex.Match(File.ReadAllText(backup), "\"swarm\":[^,]*,\"created\":\"(.*?)\"").Groups[1].Value;
        Assert.Equal(
            DateTimeOffset.Parse(Regex.Unescape(created), CultureInfo.InvariantCulture).UtcDateTime,
            File.GetLastWriteTimeUtc(backup));

        (await edge.RunAsync("pool", "recover", "--force")).AssertRefused(2, "no standby's backup");
        await RunAsync(hpc, await WaitForRecoveryAdviceAsync(edge));
        await StartAgainAsync(edge, "edge");
        Assert.Matches("join-edge", (await RunAsync(edge, "campaign list")).Output);

        // A founder that was only switched off does not serve its old log again.
        await RunAsync(first, "agent start --detach");
        Assert.Equal("hpc", (await RunAsync(first, "pool status -o quiet")).Output.Trim());
        await Processes.EndAsync(first.Folder);

        (await hpc.RunAsync("agent", "evict", "first")).AssertRefused(77, "swarm ca restore");
        await RunAsync(hpc, "ca restore", key);
        await RunAsync(hpc, "agent evict first");
        Assert.Contains("'swarm ca revoke first --keep-enrolled'", (await hpc.RunAsync("status")).Output);
        await RunAsync(hpc, "ca revoke first --keep-enrolled");
        await RunAsync(edge, "agent restart");
        await RunAsync(hpc, "data get early/one/answer answer");
        Assert.Equal("42\n", File.ReadAllText(hpc.File("answer")));

        // The campaign with which hpc checked its join may be newer than the backup.
        Assert.DoesNotContain("join-edge", (await RunAsync(hpc, "pool lost --forget")).Output);
        Assert.DoesNotContain("revoke", (await RunAsync(hpc, "status")).Output);
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task The_third_trusted_host_replicates_without_a_failure_and_the_last_one_recovers()
    {
        await using TestHome first = new(), hpc = new(), repo = new();
        await InitAsync(first);
        await JoinAsync(first, hpc, "hpc --trusted");

        Task<string> joined = JoinAsync(first, repo, "repo --trusted");
        for (int i = 0; !joined.IsCompleted; i++)
        {
            await RunAsync(first, $"data put {first.File("upload", $"{i}")}");
        }

        Assert.Matches("replicated on first, hpc, repo", await joined);
        Assert.All(
            new[] { first.StateOf("first"), hpc.StateOf("hpc"), repo.StateOf("repo") }
                .SelectMany(state => File.ReadAllLines($"{state}/agent.log")),
            line => Assert.False(Regex.IsMatch(line, Failure), line));
        await Task.WhenAll(Processes.EndAsync(first.Folder), Processes.EndAsync(repo.Folder));
        await RunAsync(hpc, (await WaitForRecoveryAdviceAsync(hpc)).Replace("NAME", "hpc", StringComparison.Ordinal));
        Assert.Matches("join-hpc", (await RunAsync(hpc, "campaign list")).Output);
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task Two_files_and_the_recovery_key_restore_the_swarm_on_a_new_host()
    {
        await using TestHome first = new(), next = new();
        await InitAsync(first);
        await CompleteAsync(first, "before");
        string key = (await RunAsync(first, $"ca save -o quiet --to {next.File("ca.json")}")).Output;
        await RunAsync(first, $"pool backup {next.File("log.tar")}");
        await Processes.EndAsync(first.Folder);

        (await next.RunAsync("ca", "restore")).AssertRefused(2, "--from FILE");
        await RunAsync(next, "ca restore --from ca.json", key);
        await InitAsync(next);
        await RunAsync(next, "pool restore log.tar --force");
        await StartAgainAsync(next, "first");

        await RunAsync(next, "campaign show before");
        await CompleteAsync(next, "after");
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task A_replica_that_is_reinstalled_or_loses_its_store_gets_a_new_copy_under_its_name()
    {
        await using TestHome first = new(), hpc = new(), repo = new(), reinstalled = new();
        await InitAsync(first);
        await JoinAsync(first, hpc, "hpc --trusted");
        await JoinAsync(first, repo, "repo --trusted");
        await Processes.EndAsync(repo.Folder);
        await WaitForStatusAsync(first, "'swarm invite repo --trusted'");
        await RunAsync(first, "agent evict repo");

        (await first.RunAsync("invite", "repo")).AssertRefused(2, "Add --trusted");
        (await first.RunAsync("invite", "repo", "--trusted")).AssertRefused(2, "swarm agent pardon repo");
        await RunAsync(first, "agent pardon repo");
        Assert.Matches("replicated on first, hpc, repo", await JoinAsync(first, reinstalled, "repo --trusted"));

        await RunAsync(hpc, "agent stop");
        string lost = Directory.GetDirectories(hpc.StateOf("hpc"), "replica-*").Single();
        Directory.Delete(lost, recursive: true);
        await RunAsync(hpc, "agent start --detach");
        await WaitForStatusAsync(first, "(?s)^(?!.*replica:).*healthy");
        Assert.False(Directory.Exists(lost));

        // The two new copies are a majority.
        await Processes.EndAsync(first.Folder);
        await Until.HoldsAsync(
            async () => (await hpc.RunAsync("pool", "status")).Output.Contains("first is offline"),
            Replicas.Timeout,
            "the log answers without the founder");
    }

    private static Task WaitForStatusAsync(TestHome home, string pattern) => Until.HoldsAsync(
        async () => Regex.IsMatch((await home.RunAsync("status")).Output, pattern), Replicas.Timeout, pattern);

    private static Task<CommandResult> InitAsync(TestHome home) => RunAsync(home, "init --name first", "", Flags);

    private static async Task<string> JoinAsync(TestHome owner, TestHome host, string invited) =>
        (await RunAsync(host, "join", (await RunAsync(owner, $"invite {invited}")).Output, Flags)).Error;

    private static async Task StartAgainAsync(TestHome home, string name)
    {
        await Until.HoldsAsync(() => !File.Exists($"{home.StateOf(name)}/agent.pid"), Replicas.Timeout, "it exits");
        await RunAsync(home, "agent start --detach");
    }

    private static async Task<string> WaitForRecoveryAdviceAsync(TestHome home)
    {
        string status = "";
        await Until.HoldsAsync(
            async () => Regex.IsMatch(status = (await home.RunAsync("status")).Output, "(?s)log does not.*answer at"),
            Replicas.Timeout,
            "status reports the log and its host");
        Assert.DoesNotMatch("agent evict|pool replace", status);
        return Regex.Match(status, "'swarm (pool recover [^']+)'").Groups[1].Value;
    }

    private static async Task<CommandResult> RunAsync(
        TestHome home, string command, string input = "", params string[] flags)
    {
        await using ChildProgram program = ChildProgram.Start(
            [.. SwarmBinary.Command, .. command.Split(' '), .. flags], [.. home.FrugalVariables], home.Folder, input);
        return (await program.WaitAsync(Replicas.Timeout)).AssertSuccess();
    }

    private async Task CompleteAsync(TestHome home, string name, string script = "true", params string[] flags)
    {
        await using ChildProgram program = ChildProgram.Start(
            [.. programs.Shape, name, "--bash", "one", script, .. flags], [.. home.FrugalVariables], home.Folder);
        (await program.WaitAsync(Replicas.Timeout)).AssertSuccess();
        await RunAsync(home, $"campaign watch {name}");
    }
}
