using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Cli.Agent;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Testbed;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class KeeperTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-keeper-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_program_without_an_agent_ends_at_its_limit_or_with_the_state_folder(bool isDeleted)
    {
        FakeTimeProvider time = new();
        string socket = Path.Combine(Directory.CreateDirectory($"{_folder}/{new string('x', 120)}").FullName, "k.sock");
        using PidRegistry records = new(Path.Combine(_folder, "pids"));
        using ProcessRunner runner = new(new ExecutionOptions(), records, time);
        using UnixSocket listener = UnixSocket.Listen(socket);
        Task serving = Task.Run(new KeeperServer(runner, listener, socket).ServeAsync);
        using KeeperLink link = new(socket, 0, runner);
        GroupSettings settings = new(_folder) { AbsenceLimit = TimeSpan.FromHours(isDeleted ? 1_000_000 : 1) };
        Task run = new KeptGroup(link, settings).RunAsync(Program(), default).AsTask();
        await Until.HoldsAsync(() => records.ReadLeftovers().Count == 1, TimeSpan.FromMinutes(1), "it runs");
        int pid = records.ReadLeftovers()[0].Pid;

        link.Dispose();
        await Assert.ThrowsAsync<SwarmException>(() => run);
        using KeeperLink next = new(socket, 0, runner);
        await next.Greeted;
        time.Advance(TimeSpan.FromMinutes(59));
        next.Dispose();
        using KeeperLink last = new(socket, 0, runner);
        Assert.Single((await last.Greeted)!);
        last.Dispose();

        File.Delete(isDeleted ? socket : $"{socket}.other");
        await Until.HoldsAsync(HasExited, TimeSpan.FromMinutes(1), "the keeper exits");
        Assert.Null(ProcessStat.Read(pid));

        bool HasExited()
        {
            time.Advance(TimeSpan.FromMinutes(1));
            return serving.IsCompletedSuccessfully;
        }
    }

    [Fact]
    public async Task The_samples_of_a_program_outlive_its_agent()
    {
        FakeTimeProvider time = new();
        string socket = Path.Combine(_folder, "k.sock");
        using PidRegistry records = new(Path.Combine(_folder, "pids"));
        using ProcessRunner runner = new(new ExecutionOptions(), records, time);
        using UnixSocket listener = UnixSocket.Listen(socket);
        Task serving = Task.Run(new KeeperServer(runner, listener, socket).ServeAsync);
        using KeeperLink link = new(socket, 0, runner);
        await link.Greeted;
        KeptGroup group = new(link, new GroupSettings(_folder) { AbsenceLimit = TimeSpan.FromHours(1) });
        Assert.Empty(await group.ReadSamplesAsync());
        Task run = group.RunAsync(Program(), default).AsTask();
        await Until.HoldsAsync(HasSamplesAsync, TimeSpan.FromMinutes(1), "it is sampled");

        link.Dispose();
        await Assert.ThrowsAsync<SwarmException>(() => run);
        using KeeperLink next = new(socket, 0, runner);
        KeptGroup found = Assert.Single((await next.Greeted)!);
        Assert.InRange((await found.ReadSamplesAsync())[^1].MemoryBytes, 1, 100 << 20);

        next.Dispose();
        await Until.HoldsAsync(HasExited, TimeSpan.FromMinutes(1), "the keeper exits");

        bool HasExited()
        {
            time.Advance(TimeSpan.FromMinutes(10));
            return serving.IsCompletedSuccessfully;
        }

        async Task<bool> HasSamplesAsync()
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return await group.ReadSamplesAsync() is [_, ..];
        }
    }

    [Fact]
    public void The_messages_of_version_1_never_change()
    {
        MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        writer.WriteSettings(new GroupSettings("/w") { Gpus = [1], Outputs = new(["a"], "b", ["c"], ["d"]) });
        writer.WriteStatus(GroupStatus.None);
        writer.WriteProgram(Program() with { Conmon = new("pid", 5, true, Program()) });
        writer.WriteEnd(new ProcessResult(ProcessEnd.Signaled, 9, "out", "err"), null);
        int endOfResult = (int)bytes.Length;
        writer.WriteEnd(null, new IOException("full", 28));

        Assert.Equal("8df8481e72c4", Digest.Of(bytes.ToArray()).Short);

        // A result may end with an answer, so it is the last part of its frame.
        using BinaryReader reader = new(new MemoryStream(bytes.ToArray()[..endOfResult]));
        using BinaryReader failure = new(new MemoryStream(bytes.ToArray()[endOfResult..]));
        Assert.Equal(["d"], reader.ReadSettings().Outputs!.Streams);
        Assert.Equal(GroupStatus.None, reader.ReadStatus());
        Assert.Equal("p1", reader.ReadProgram().Conmon!.Removal.Key);
        Assert.Equal(new ProcessResult(ProcessEnd.Signaled, 9, "out", "err"), reader.ReadEnd());
        Assert.True(DiskFailure.IsFull(Assert.Throws<IOException>(failure.ReadEnd)));
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    public async Task A_dead_keepers_program_is_killed_unless_its_id_now_names_another(
        bool isSameBoot, bool isSameStart, bool isKilled)
    {
        using PidRegistry records = new(Path.Combine(_folder, "pids"));
        using ProcessRunner runner = new(new ExecutionOptions(), records, TimeProvider.System);
        Task<ProcessResult> run = runner.RunAsync(Program(), default).AsTask();
        (int pid, long start) = Assert.Single(records.ReadLeftovers());
        string socket = Path.Combine(_folder, $"{(isSameBoot ? ProcessTable.BootId : "earlier")}-1.sock");
        byte[] record = [.. BitConverter.GetBytes((long)pid), .. BitConverter.GetBytes(isSameStart ? start : 1)];
        await File.WriteAllBytesAsync(KeeperFiles.RecordsOf(socket), record);

        Assert.True(KeeperFiles.Remove(socket));

        _ = isKilled ? 0 : Libc.Kill(pid, Libc.SignalTerminate);
        Assert.Equal(isKilled ? Libc.SignalKill : Libc.SignalTerminate, (await run).ExitCode);
    }

    [Fact]
    public void A_slot_shows_neither_an_earlier_record_nor_a_torn_section()
    {
        string path = Path.Combine(_folder, "slot");
        using RecordSlot slot = new(path, staysOpen: false);
        slot.Append(writer => writer.Write("old"));
        slot.Append(writer => writer.Write("end"));
        slot.Clear();
        Assert.Empty(slot.Read());

        slot.Append(writer => writer.Write("new"));
        Assert.Equal("new", Assert.Single(slot.Read()).ReadString());

        slot.Append(writer => writer.Write("torn"));
        Assert.Equal(2, slot.Read().Count);
        File.WriteAllBytes(path, [.. File.ReadAllBytes(path).AsSpan().TrimEnd((byte)0)[..^1], 0, 0, 0, 0, 0]);
        Assert.Single(slot.Read());
    }

    [Fact]
    public void A_restart_runs_the_build_that_the_installer_has_made_current()
    {
        Assert.Equal($"{_folder}/build-1/swarm", AgentProgram.InstalledAs($"{_folder}/build-1/swarm"));
        File.WriteAllText($"{_folder}/.installed-by-install-sh", "");
        Assert.Equal($"{_folder}/current/swarm", AgentProgram.InstalledAs($"{_folder}/build-1/swarm"));

        string unpacked = $"{_folder}/lib/swarm/swarm";
        Assert.Equal(unpacked, AgentProgram.InstalledAs(unpacked));
        File.CreateSymbolicLink($"{Directory.CreateDirectory($"{_folder}/bin").FullName}/swarm", "/new/bin/swarm");
        Assert.Equal($"{_folder}/bin/swarm", AgentProgram.InstalledAs(unpacked));
    }

    [Fact]
    public async Task A_frozen_agent_blocks_no_sender_and_later_gets_every_reply_in_order()
    {
        TaskSet overflow = new();
        using UnixSocket listener = UnixSocket.Listen($"{_folder}/k.sock");
        using KeeperChannel agent = new(UnixSocket.Connect($"{_folder}/k.sock"));
        using KeeperChannel keeper = new(listener.Accept()!, overflow);
        string[] tails = [.. Enumerable.Range('a', 26).Select(letter => new string((char)letter, 100_000))];

        foreach (string tail in tails)
        {
            keeper.Post(KeeperMessage.Reply, 1, writer => writer.Write(tail));
            keeper.Flush();
        }

        Assert.All(tails, tail => Assert.Equal(tail, agent.Receive(out _, out _)!.ReadString()));
        await overflow.WhenAllAsync();
    }

    [Fact]
    public async Task The_recorded_start_of_each_program_is_the_kernels()
    {
        using PidRegistry records = new(Path.Combine(_folder, "pids"));
        using ProcessRunner runner = new(new ExecutionOptions(), records, TimeProvider.System);
        Task[] runs = [.. Enumerable.Range(0, 40).Select(_ => runner.RunAsync(Program(), default).AsTask())];

        Assert.Equal(runs.Length, records.KillLeftovers().Count);
        await Task.WhenAll(runs);
    }

    private static ProcessSpec Program() => new()
    {
        Key = "p1",
        FileName = "/bin/sleep",
        Arguments = ["60"],
        WorkingDirectory = "/",
        Environment = new Dictionary<string, string> { ["A"] = "b" },
    };
}
