using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary><c>swarm lab run</c> on real agents. The ssh hosts are network namespaces of the test.</summary>
[Trait("Tier", "Full")]
public sealed class ExperimentTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);

    [RequiresTool("nats-server", "ip", "strace", AsRoot = true)]
    [Trait("User", "Root")]
    public async Task Faults_take_effect_on_real_packets_and_disks_and_the_bytes_of_each_link_are_recorded()
    {
        await using TestHome home = new();
        home.File("policy.cs", CustomPolicyTests.Policy);
        await using ChildProgram lab = Start(home, [], """
            sites: {names: [oslo, lima], latency: 5ms}
            agents: {count: 2, cores: 1}
            workload: {generator: chains, width: 3, jobs: 12, duration: 300ms, retries: 30}
            faults:
              - {at: 0s, kind: delay, by: 5ms}
              - {at: 0s, kind: slow-disk, by: 5ms}
              - {at: 2s, kind: kill-broker, for: 1s}
              - {at: 2s, kind: disk-full, site: lima, for: 1s}
            policy: policy.cs
            policyTimeout: 5m
            seeds: 1
            """, "--backend", "netns");
        JsonElement metrics = await MetricsAsync(home, lab);
        Assert.Equal(0, metrics.GetProperty("policy_fallback_percent").GetDouble());
        Assert.True(metrics.GetProperty("wide_area_mb").GetDouble() > 0);
        Assert.Matches(@"1,lima-1,oslo-1,lima,oslo,[1-9]\d+", File.ReadAllText(home.File("out/links.csv")));
        Assert.DoesNotContain(Directory.GetFiles("/run/netns"), name => name.Contains($"swf{lab.ProcessId:x}w"));
    }

    [RequiresTool("nats-server", "ip", "ssh", "ssh-keygen", "sshd", AsRoot = true)]
    [Trait("User", "Root")]
    public async Task Hosts_of_an_inventory_are_deployed_to_and_left_clean()
    {
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(["user", "one", "two"], seed: 1);
        await using TestHome home = new();
        await using ChildProgram one = await StartSshdAsync(home, hosts, "one");
        await using ChildProgram two = await StartSshdAsync(home, hosts, "two");
        string remote = Directory.CreateDirectory(home.File("it's $(a);b")).FullName;
        string inventory = home.File("hosts.yaml", $$"""
            sshConfig: /dev/null
            identity: key
            knownHosts: known
            folder: "{{remote}}"
            hosts: [{ssh: root@{{hosts.Address("one")}}}, {ssh: root@{{hosts.Address("two")}}}]
            """);
        home.File("policy.cs", CustomPolicyTests.Policy);
        await using ChildProgram lab = Start(home, hosts.Prefix("user"), """
            agents: {count: 2, cores: 1}
            workload: {jobs: 30, duration: 100ms, retries: 60}
            faults:
              - {at: 0s, kind: failing-jobs, share: 40%}
              - {at: 0s, kind: delay, by: 5ms}
              - {at: 2s, kind: kill, agents: 1, for: 1s}
            policy: policy.cs
            policyTimeout: 5m
            seeds: 1
            """, "--inventory", inventory);
        JsonElement metrics = await MetricsAsync(home, lab);
        Assert.Equal(0, metrics.GetProperty("policy_fallback_percent").GetDouble());
        Assert.True(metrics.GetProperty("messages_per_job").GetDouble() > 0);
        Assert.Empty(Directory.GetFileSystemEntries(remote));
        Assert.Empty(Processes.Naming(remote));
    }

    [RequiresTool("nats-server")]
    public async Task With_local_state_jobs_overflow_to_the_linked_site_and_each_runs_once()
    {
        await using TestHome home = new();
        await using ChildProgram lab = Start(home, [], """
            sites: {names: [oslo, lima], latency: 0ms}
            state: local
            agents: {count: 2, cores: 1}
            workload: {jobs: 8, duration: 2s, at: oslo}
            seeds: 1
            """, "--backend", "local");
        await MetricsAsync(home, lab);
        string[] ends = [.. File.ReadLines(home.File("out/witness.csv")).Where(line => line.Contains(",end"))];
        Assert.Equal(8, ends.Length);
        Assert.Contains(ends, line => line.Contains("lima-1"));
        Assert.Contains("site:lima", File.ReadAllText(home.File("out/events.csv")));
        Assert.Empty(home.ProcessIds());
    }

    [RequiresTool("nats-server")]
    public async Task Ctrl_C_ends_a_paused_agent_and_removes_its_files()
    {
        await using TestHome home = new();
        await using ChildProgram lab = Start(home, ["setsid"], """
            agents: 1
            workload: {jobs: 1, duration: 5m}
            faults: [{at: 1s, kind: pause, for: 5m}]
            """, "--backend", "local");
        await Until.HoldsAsync(
            () => lab.HasExited || Processes.Naming($"fabric.root={home.File("tmp")}").Any(Processes.IsStopped),
            s_limit,
            "the agent is paused");
        Signals.InterruptGroup(lab.ProcessId);
        CommandResult result = await lab.WaitAsync(s_limit);
        Assert.True(result.ExitCode == 130, result.Error);
        Assert.Contains("resumes", result.Error);
        Assert.Empty(home.ProcessIds());
        Assert.Empty(Directory.GetDirectories(home.File("tmp")));
    }

    [Fact]
    public async Task A_broker_that_does_not_run_on_a_host_is_reported_with_the_remedy()
    {
        await using TestHome home = new();
        foreach ((string name, string script) in new[]
        {
            ("ssh", "for last; do :; done; exec sh -c \"$last\""), ("nats-server", "echo no GLIBC_2.34 >&2; exit 1"),
        })
        {
            File.SetUnixFileMode(
                home.File(name, $"#!/bin/sh\n{script}\n"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        await using ChildProgram lab = Start(
            home, ["env", $"PATH={home.Folder}:{Environment.GetEnvironmentVariable("PATH")}"],
            "{agents: 1, workload: {jobs: 1}, seeds: 1}",
            "--inventory", home.File("hosts.yaml", "hosts: [{ssh: 127.0.0.1}]"));

        CommandResult result = await lab.WaitAsync(s_limit);
        Assert.NotEqual(0, result.ExitCode);
        Assert.Matches("127.0.0.1.*install-nats.sh --static.*no GLIBC_2.34", result.Error);
        Assert.Empty(Directory.GetDirectories(home.File("tmp")));
    }

    private static ChildProgram Start(TestHome home, string[] prefix, string experiment, params string[] flags) =>
        home.Start(
            new AgentLaunchOptions(prefix, [new("TMPDIR", Directory.CreateDirectory(home.File("tmp")).FullName)], []),
            ["lab", "run", home.File("experiment.yaml", experiment), "--to", "out", "-o", "json", .. flags]);

    // The exit code says that the invariants held and that every fault was verified.
    private static async Task<JsonElement> MetricsAsync(TestHome home, ChildProgram lab)
    {
        JsonElement metrics = (await lab.WaitAsync(s_limit)).AssertSuccess().Json.GetProperty("cases")[0];
        Assert.Equal(100, metrics.GetProperty("completed_percent").GetDouble());
        Assert.Contains(",end", File.ReadAllText(home.File("out/witness.csv")));
        return metrics;
    }

    private static async Task<ChildProgram> StartSshdAsync(TestHome home, NamespaceHosts hosts, string host)
    {
        string key = home.File("key");
        if (!File.Exists(key))
        {
            await SystemTool.RunAsync("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key);
        }

        Directory.CreateDirectory("/run/sshd");
        await File.AppendAllTextAsync(home.File("known"), $"{hosts.Address(host)} {File.ReadAllText($"{key}.pub")}");
        string config = home.File($"sshd-{host}", $"""
            ListenAddress {hosts.Address(host)}
            HostKey {key}
            KexAlgorithms curve25519-sha256
            Ciphers aes128-gcm@openssh.com
            AuthorizedKeysFile {key}.pub
            PidFile none
            PasswordAuthentication no
            PermitUserRC no
            UsePAM no
            StrictModes no
            SetEnv "PATH={Environment.GetEnvironmentVariable("PATH")}"
            """);
        ChildProgram sshd =
            ChildProgram.Start([.. hosts.Prefix(host), SystemTool.Find("sshd")!, "-D", "-e", "-f", config], []);
        await Until.HoldsAsync(() => sshd.Error.Any(line => line.Contains("listening")), s_limit, "sshd listens");
        return sshd;
    }
}
