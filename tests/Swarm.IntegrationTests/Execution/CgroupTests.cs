using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>
/// Kernel cgroups. If the host does not allow creating them, tests/kernel.sh runs these tests on a kernel that does.
/// </summary>
public sealed class CgroupTests : IDisposable
{
    // Prints what a program could inherit by mistake (signals, descriptors, session) and what it should get.
    private const string PrintState =
        "grep -E '^Sig(Blk|Ign|Cgt)' /proc/self/status; ls /proc/self/fd; [ $(ps -o sid= -p $$) = $$ ] && echo leads; "
            + "pwd; env | sort; cat; echo error >&2; echo \"$0 $1\"";

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-group-").FullName;
    private readonly Spawner _spawner = new();

    public void Dispose()
    {
        _spawner.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [RequiresCgroups]
    public void A_program_starts_in_a_cgroup_as_it_does_outside()
    {
        File.WriteAllText(Path.Combine(_folder, "input"), "what it reads\n");
        string elsewhere = RunShell(SpawnDescriptors.InheritCgroup, PrintState, "zero", "one");
        Assert.Contains("leads\n", elsewhere, StringComparison.Ordinal);
        Assert.Contains("what it reads\nerror\nzero one\n", elsewhere, StringComparison.Ordinal);

        using MemoryCgroupV2 cgroup = new(NewGroup());
        Assert.Equal(elsewhere, RunShell(cgroup, PrintState, "zero", "one"));
        Assert.EndsWith(
            "swarm-test\n",
            RunShell(cgroup, "grep ^0: /proc/self/cgroup"),
            StringComparison.Ordinal);
    }

    [RequiresCgroups]
    public void A_spawn_failure_returns_its_errno()
    {
        string text = Path.Combine(_folder, "text");
        File.WriteAllText(text, "no program");
        using MemoryCgroupV2 cgroup = new(NewGroup());

        Assert.Equal(Libc.NoEntry, cgroup.Run(group => Start("/nowhere", 1, group, [], out _)));
        Assert.Equal(Libc.AccessDenied, cgroup.Run(group => Start(text, 1, group, [], out _)));
        Assert.False(cgroup.KillAll());
    }

    [RequiresCgroups]
    public void KillAll_kills_every_process_in_the_cgroup()
    {
        using MemoryCgroupV2 cgroup = new(NewGroup());
        Assert.Equal(
            "\n", RunShell(cgroup, "setsid sh -c 'setsid sleep 300 & exec sleep 300' > /dev/null 2>&1 & echo"));

        Assert.True(cgroup.KillAll());
        Assert.True(SpinWait.SpinUntil(() => !cgroup.KillAll(), TimeSpan.FromSeconds(20)));
    }

    [RequiresCgroups(WithMemory = true)]
    public void The_kernel_kills_a_process_over_the_limit_and_counts_the_kill()
    {
        using MemoryCgroupPool groups = new(isWanted: true);
        MemoryCgroup cgroup = groups.Take(50 << 20)!;
        long before = cgroup.Kills;
        Assert.Equal("31457280\n", RunShell(cgroup, "head -c 30M /dev/zero | tail -c 30M | wc -c"));
        Assert.Equal(before, cgroup.Kills);

        // The shell says "Killed" before or after.
        Assert.Contains(
            "0\n", RunShell(cgroup, "head -c 100M /dev/zero | tail -c 100M | wc -c"), StringComparison.Ordinal);
        Assert.Equal(before + 1, cgroup.Kills);
        groups.Return(cgroup);
    }

    private static string NewGroup() => Path.Combine(RequiresCgroupsAttribute.OwnCgroup!, "swarm-test");

    private string RunShell(MemoryCgroup cgroup, string line, params string[] arguments)
    {
        string captured = "";
        cgroup.Run(group =>
        {
            captured = RunShell(group, line, arguments);
            return 0;
        });
        return captured;
    }

    // Runs a shell to completion and returns its output.
    private string RunShell(int group, string line, params string[] arguments)
    {
        string file = Path.Combine(_folder, "said");
        using (SafeFileHandle captured = File.OpenHandle(file, FileMode.Create, FileAccess.Write, FileShare.ReadWrite))
        {
            Assert.Equal(0, Start(
                "/bin/sh", (int)captured.DangerousGetHandle(), group, ["-c", line, .. arguments], out int pid));
            Assert.Equal(pid, Libc.WaitPid(pid, out _, 0));
        }

        return File.ReadAllText(file);
    }

    private int Start(string path, int output, int group, string[] arguments, out int pid) => _spawner.Start(
        path,
        new ProcessSpec
        {
            FileName = path,
            Arguments = arguments,
            WorkingDirectory = _folder,
            InputPath = File.Exists(Path.Combine(_folder, "input")) ? "input" : null,
            Environment = new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin", ["a.b"] = "ä" },
        },
        new SpawnDescriptors(output, output, group),
        out pid);
}
