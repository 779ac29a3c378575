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
public sealed class GroupTests : IDisposable
{
    // Prints what a program could inherit by mistake (signals, descriptors, session) and what it should get.
    private const string Tell =
        "grep -E '^Sig(Blk|Ign|Cgt)' /proc/self/status; ls /proc/self/fd; [ $(ps -o sid= -p $$) = $$ ] && echo leads; "
            + "pwd; env | sort; cat; echo error >&2; echo \"$0 $1\"";

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-group-").FullName;
    private readonly Spawner _spawner = new();

    public void Dispose()
    {
        _spawner.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [RequiresGroups]
    public void A_program_begins_in_a_group_as_it_does_elsewhere()
    {
        File.WriteAllText(Path.Combine(_folder, "input"), "what it reads\n");
        string elsewhere = Said(SpawnDescriptors.InheritCgroup, Tell, "zero", "one");
        Assert.Contains("leads\n", elsewhere, StringComparison.Ordinal);
        Assert.Contains("what it reads\nerror\nzero one\n", elsewhere, StringComparison.Ordinal);

        using MemoryCgroupV2 cell = new(NewGroup());
        Assert.Equal(elsewhere, Said(cell, Tell, "zero", "one"));
        Assert.EndsWith(
            "swarm-test\n",
            Said(cell, "grep ^0: /proc/self/cgroup"),
            StringComparison.Ordinal);
    }

    [RequiresGroups]
    public void What_the_system_refuses_is_told_by_its_number()
    {
        string text = Path.Combine(_folder, "text");
        File.WriteAllText(text, "no program");
        using MemoryCgroupV2 cell = new(NewGroup());

        Assert.Equal(Libc.NoEntry, cell.Run(group => Start("/nowhere", 1, group, [], out _)));
        Assert.Equal(Libc.AccessDenied, cell.Run(group => Start(text, 1, group, [], out _)));
        Assert.False(cell.KillAll());
    }

    [RequiresGroups]
    public void Nobody_leaves_a_group_alive()
    {
        using MemoryCgroupV2 cell = new(NewGroup());
        Assert.Equal("\n", Said(cell, "setsid sh -c 'setsid sleep 300 & exec sleep 300' > /dev/null 2>&1 & echo"));

        Assert.True(cell.KillAll());
        Assert.True(SpinWait.SpinUntil(() => !cell.KillAll(), TimeSpan.FromSeconds(20)));
    }

    [RequiresGroups(OfMemory = true)]
    public void The_kernel_ends_who_holds_too_much_and_counts_them()
    {
        using MemoryCgroupPool groups = new(isWanted: true);
        MemoryCgroup cell = groups.Take(50 << 20)!;
        long before = cell.Kills;
        Assert.Equal("31457280\n", Said(cell, "head -c 30M /dev/zero | tail -c 30M | wc -c"));
        Assert.Equal(before, cell.Kills);

        // The shell says "Killed" before or after.
        Assert.Contains("0\n", Said(cell, "head -c 100M /dev/zero | tail -c 100M | wc -c"), StringComparison.Ordinal);
        Assert.Equal(before + 1, cell.Kills);
        groups.Return(cell);
    }

    private static string NewGroup() => Path.Combine(RequiresGroupsAttribute.Place!, "swarm-test");

    private string Said(MemoryCgroup cell, string line, params string[] arguments)
    {
        string said = "";
        cell.Run(group =>
        {
            said = Said(group, line, arguments);
            return 0;
        });
        return said;
    }

    // Runs a shell to completion and returns its output.
    private string Said(int group, string line, params string[] arguments)
    {
        string file = Path.Combine(_folder, "said");
        using (SafeFileHandle said = File.OpenHandle(file, FileMode.Create, FileAccess.Write, FileShare.ReadWrite))
        {
            Assert.Equal(0, Start(
                "/bin/sh", (int)said.DangerousGetHandle(), group, ["-c", line, .. arguments], out int pid));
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
