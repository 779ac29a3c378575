using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Loop;
using Swarm.Agent.Wire;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Recordings replay step by step, and recording never blocks the agent.</summary>
public sealed class ReplayTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-replay");

    private string FilePath => Path.Combine(_folder.FullName, "recording");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_recording_replays_every_effect_and_prints_a_trace()
    {
        Record(InputRecorder.MaxBytes);
        List<string> trace = [];

        (string? mismatch, long steps) = RunReplay(trace.Add);

        Assert.Null(mismatch);
        Assert.True(steps > 1_000, $"{steps} steps");
        Assert.Contains(trace, line => line.Contains("campaign c of 1 activities", StringComparison.Ordinal));
        Assert.Contains(trace, line => line.EndsWith("-> run c/0#1", StringComparison.Ordinal));
        Assert.Contains(trace, line => line.Contains("c/0#1 revoked", StringComparison.Ordinal));
        Assert.InRange(trace.Count, 10, (int)steps / 10);
    }

    [Fact]
    public void Only_its_owner_can_read_a_recording()
    {
        Record(InputRecorder.MaxBytes);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(FilePath));
    }

    [Fact]
    public void A_missing_step_is_detected()
    {
        Record(InputRecorder.MaxBytes);
        byte[] bytes = File.ReadAllBytes(FilePath);
        using (MemoryStream recording = new(bytes))
        {
            RecordingCodec.ReadProcess(recording);
            long begin = recording.Position;
            RecordingCodec.ReadStep(recording);
            long end = recording.Position;
            File.WriteAllBytes(FilePath, [.. bytes[..(int)begin], .. bytes[(int)end..]]);
        }

        Assert.Contains("effects when it was recorded", RunReplay(null).Wrong, StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_recording_ends_cleanly_and_the_agent_continues()
    {
        Record(4_000);

        Assert.InRange(new FileInfo(FilePath).Length, 3_000, 4_000);
        Assert.Null(RunReplay(null).Wrong);
    }

    [Fact]
    public void An_existing_recording_is_not_overwritten()
    {
        Record(InputRecorder.MaxBytes);

        Assert.Throws<IOException>(() => Record(InputRecorder.MaxBytes));
    }

    private void Record(long maxBytes)
    {
        SoloSwarm swarm = new(
            process => InputRecorder.Begin(FilePath, process, maxBytes, NullLogger.Instance));
        swarm.Submit(new ActivitySpec { Name = "a", Plugin = "noop", TimeLimit = TimeSpan.FromSeconds(1) });
        swarm.Advance(swarm.Runs[0], ActivityState.Running);
        swarm.Pass(720_000_000);
        Assert.Equal(2, swarm.Runs.Count);
        swarm.Recorder!.Dispose();
    }

    private (string? Wrong, long Steps) RunReplay(Action<string>? print)
    {
        using FileStream recording = File.OpenRead(FilePath);
        Replay replay = new(recording, print);
        return (replay.Run(), replay.Steps);
    }
}
