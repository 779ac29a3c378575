using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>Version 1 of run records and of a keeper's messages, which 0.4.0 writes. Never change the bytes.</summary>
public sealed class AdoptionFormatTests : IDisposable
{
    // Of another boot. It has each kind of section and an unknown one, and ends with the mark of a flush.
    private const string Stored = """
        FwIAALBX/9gBAAAAAmMxAgAAAAMAAAAEYm9vdAABBndvcmtlcgVwbGFjZQQAAAAAAAAACgAAAAAAAAALAAAAAAAAAAwAAAAAAAAADQAAAAAA
        AAAOAAAAAAAAAA8AAAAAAAAAEAAAAAAAAAARAAAAAAAAAANlbnYBAAAABy9zb3VyY2UHL3RhcmdldAUAAAAAAAAAAQAAAAEAAAADL2luARER
        ERERERERERERERERERERERERERERERERERERERERAQAAAAEAAAACaW4BIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIGAAAAAAAA
        AAEBBi9sb2NhbAcAAAAAAAAAAAgAAAABBi9tb3VudAEAAAAAAAAAAQNrZXkBAAAABnN0YWdlZAkAAAAAAAAABWNvbmRhATMzMzMzMzMzMzMz
        MzMzMzMzMzMzMzMzMzMzMzMzMzMzAQAAAAFBAWIBBi9jb25kYQEBAAAAAUREREREREREREREREREREREREREREREREREREREREREAVVVVVVV
        VVVVVVVVVVVVVVVVVVVVVVVVVVVVVVVVVVVVAWZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmAXd3d3d3d3d3d3d3d3d3d3d3d3d3
        d3d3d3d3d3d3d3d3AQEAAAAGL2ltYWdlAYiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIZwAAAGzJeTgABGJvb3QUAAAAAAAAABUA
        AAAAAAAAFgAAAAAAAAAXAAAAAAAAABgAAAAAAAAAGQAAAAAAAAAaAAAAAAAAABsAAAAAAAAAA2Vudl4CAAAHbWVzc2FnZQZraWxsZWQBAAAA
        BWVuZGVkEwAAACLvjqUBAQAAAANvdXSkAR4AAAAAAAAAEgAAAGv1/FkDAQZzZXJ2ZXIBHwAAAAAAAAACAAAAO9mNw/8/AQAAAFncuUwC
        """;

    private const string Hello = """
        gQAAAAAAAAAAAAAAAAEAAAABAAAAAi93BQAAAAAAAAABBy9jZ3JvdXABAAAABgAAAAEAAAAHAAAACAAAAAAAAAAJAAAAAAAAAAEAAAADS0VZ
        BXZhbHVlAAEAAAAAAAAAAgAAAAAAAAADAAAAAAAAAAQAAAAAAAAAAQRnemlwAQAA
        """;

    // Run, Cancel, Terminated and End.
    private const string Requests = """
        WwAAAAEBAAAAAAAAAAIvdwABBGU3LTEAAAAAAnNoAQAAAAItYwIvZAEAAAABQQFiDAAAAAAAAAABAWkBAW8BAWUBAm9mAQJlZgEAAAADYmFk
        AQAAAARtYXNrAA0AAAACAQAAAAAAAAANAAAABAAAAAAAAAAAEAAAAAMCAAAAAAAAAAIvdw==
        """;

    private const string Reply = """
        fwAAAAUBAAAAAAAAAAEAAAAAAAAAAgAAAAAAAAADAAAAAAAAAAQAAAAAAAAAAQRnemlwAQAAAQQAAAAJAAAAA291dANlcnIBAAAAAAAAAAIA
        AAAAAAAAAwAAAAAAAAAEAAAAAAAAAAEBBW1hdGNoCgAAAAAAAAALAAAAAAAAAA==
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-formats-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_record_opens_whole_and_after_a_reboot_only_if_it_was_flushed()
    {
        using RecordSlot slot = new($"{_folder}/slot", staysOpen: false);
        File.WriteAllBytes($"{_folder}/slot", Convert.FromBase64String(Stored)[..^1]);
        Assert.Null(RunRecord.Read(slot));
        File.WriteAllBytes($"{_folder}/slot", Convert.FromBase64String(Stored));

        RunRecord record = RunRecord.Read(slot)!;
        ActivitySpec spec = new() { Name = "a", Plugin = "shell", Inputs = [new(DataRef.Parse("alpha://in"), "in")] };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "c", [spec], []);
        RunOrder order = new(new ActivityId(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>());
        Workspace workspace = new(new AgentFolders(_folder), order);
        StagedAttempt staged = record.StagedIn(workspace, new InputWatch(workspace, null!, null!, TimeProvider.System));

        (RunEnd end, StagedInputs inputs, BinaryReader status) = (record.End!, staged.Inputs, record.OutputStatus!);
        (InputMount mount, PlannedFile file) = (inputs.Layout.Mounts[0], inputs.Plans[0][0]);
        Assert.True(record.Wait.IsConfirmed);
        Assert.Equal(
            new RunFigures(10, 11, 12, 13) { Usage = new(14, 15, 16, 17), Environment = "env" }, record.Figures);
        AssertFields(
            "c1 2 3 worker place 4 server 31", record.Activity.Campaign, record.Activity.Index, record.Attempt.Number,
            record.Worker, record.Place, record.Started.Ticks, record.Wait.Subject, record.Wait.Since.Ticks);
        AssertFields(
            "/source /target 5 /in 11 True key ended 9", mount.Source, mount.Target, mount.PlaceholderInode,
            inputs.Locations[0].Paths[0], inputs.Locations[0].Digest, inputs.Watch.Originals[0].IsWholeMount,
            inputs.Key, inputs.Warnings[0], inputs.BeganNanos);
        AssertFields(
            "in 22 6 True /local 7 False 8 /mount", file.Target, file.Digest, file.SizeBytes, file.Executable,
            file.LocalPath, file.WrittenNanos, file.IsDirectory, file.WriteOrder, file.MountSource);
        AssertFields(
            "conda 33 b /conda 44 55 66 77 88", staged.Software.Description, staged.Software.Identity,
            staged.Software.Variables["A"], staged.Software.CondaFolder, staged.Digests.Provenance!.Inputs[0],
            staged.Digests.Provenance.Host, staged.Digests.AllInputs, staged.ReuseKey, staged.PulledImage!.Digest);
        AssertFields(
            "22 JobLost message killed 1 out", end.Figures.RunMicros, end.Code, end.Message, end.ProcessWarning,
            status.ReadInt32(), status.ReadString());
    }

    [Fact]
    public async Task An_agent_follows_and_ends_the_programs_of_an_earlier_keeper()
    {
        using PidRegistry records = new($"{_folder}/pids");
        using ProcessRunner runner = new(new ExecutionOptions(), records, TimeProvider.System);
        using UnixSocket listener = UnixSocket.Listen($"{_folder}/k.sock");
        using KeeperLink link = new($"{_folder}/k.sock", 0, runner);
        using UnixSocket keeper = listener.Accept()!;
        using CancellationTokenSource stop = new();
        ProcessSpec program = new()
        {
            Element = 7,
            FileName = "sh",
            Arguments = ["-c"],
            WorkingDirectory = "/d",
            Environment = new Dictionary<string, string> { ["A"] = "b" },
            TimeLimit = new TimeSpan(12),
            InputPath = "i",
            OutputPath = "o",
            ErrorPath = "e",
            OutputFile = "of",
            ErrorFile = "ef",
            FailurePatterns = ["bad"],
            Masked = ["mask"],
        };

        keeper.Send(Convert.FromBase64String(Hello));
        KeptGroup group = Assert.Single((await link.Greeted)!);
        ProgramKeys keys = new(group, TimeProvider.System);
        keys.Begin();
        Task<ProcessResult> run = keys.RunAsync(program, stop.Token).AsTask();
        await stop.CancelAsync();
        keeper.Send(Convert.FromBase64String(Reply));
        ProcessResult result = await run;
        link.Post(KeeperMessage.Terminated, 0);
        Task ended = group.DisposeAsync().AsTask();

        byte[] sent = new byte[1000];
        Assert.Equal(Convert.FromBase64String(Requests), sent[..keeper.Receive(sent)]);
        Assert.Equal(new GroupStatus(new(1, 2, 3, 4), "gzip", true, false, false), group.Status);
        GroupSettings held = group.Settings;
        AssertFields(
            "5 /cgroup 6 7 8 9 value", held.MemoryBytes, held.CgroupPlace, held.Cores[0], held.Gpus[0],
            held.Grace?.Ticks, held.AbsenceLimit.Ticks, held.Secrets["KEY"]);
        AssertFields(
            "OutOfMemory 9 out err True match 10 11", result.End, result.ExitCode, result.OutputTail, result.ErrorTail,
            result.IsOutputCut, result.FailureMatch, result.RunTime.Ticks, result.Age.Ticks);
        keeper.Send(Convert.FromBase64String("DQAAAAUCAAAAAAAAAA=="));
        await ended;
    }

    private static void AssertFields(string expected, params object?[] fields) =>
        Assert.Equal(expected, string.Join(' ', fields.Select(one => one is Digest digest ? digest.Short[..2] : one)));
}
