using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>
/// The fields of <see cref="KeeperMessage"/>. An upgraded agent talks to the keepers of the previous release, so a
/// change needs a new <see cref="Version"/>, and the agent must speak the old one for one more release.
/// </summary>
internal static class KeeperCodec
{
    internal const int Version = 1;

    internal static void WriteSettings(this BinaryWriter writer, GroupSettings settings)
    {
        writer.Write(settings.Folder);
        writer.Write(settings.MemoryBytes);
        writer.WriteOptional(settings.CgroupPlace);
        writer.WriteList(settings.Cores, writer.Write);
        writer.WriteList(settings.Gpus, writer.Write);
        writer.WriteSpan(settings.Grace);
        writer.Write(settings.AbsenceLimit.Ticks);
        writer.WritePairs(settings.Secrets);
        if (writer.WriteFlag(settings.Outputs is not null))
        {
            writer.WriteTexts(settings.Outputs!.Declared);
            writer.Write(settings.Outputs.Folder);
            writer.WriteTexts(settings.Outputs.Globs);
            writer.WriteTexts(settings.Outputs.Streams);
        }
    }

    internal static GroupSettings ReadSettings(this BinaryReader reader) => new(reader.ReadString())
    {
        MemoryBytes = reader.ReadInt64(),
        CgroupPlace = reader.ReadOptional(),
        Cores = reader.ReadList(reader.ReadInt32),
        Gpus = reader.ReadList(reader.ReadInt32),
        Grace = reader.ReadSpan(),
        AbsenceLimit = new TimeSpan(reader.ReadInt64()),
        Secrets = reader.ReadPairs(),
        Outputs = reader.ReadBoolean()
            ? new OutputPaths(reader.ReadTexts(), reader.ReadString(), reader.ReadTexts(), reader.ReadTexts()) : null,
    };

    internal static void WriteStatus(this BinaryWriter writer, GroupStatus status)
    {
        writer.WriteUsage(status.Usage);
        writer.WriteOptional(status.Killed);
        writer.Write(status.HasUnfinishedOutput);
        writer.Write(status.WasDiskFull);
        writer.Write(status.IsEmpty);
    }

    internal static GroupStatus ReadStatus(this BinaryReader reader) => new(
        reader.ReadUsage(), reader.ReadOptional(), reader.ReadBoolean(), reader.ReadBoolean(), reader.ReadBoolean());

    internal static void WriteSamples(this BinaryWriter writer, UsageSample[] samples) =>
        writer.WriteList<UsageSample>(samples, sample =>
        {
            writer.Write(sample.AgeMicros);
            writer.Write(sample.LengthMicros);
            writer.Write(sample.CpuPermille);
            writer.Write(sample.MemoryBytes);
        });

    internal static UsageSample[] ReadSamples(this BinaryReader reader) => reader.ReadList(
        () => new UsageSample(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt64()));

    internal static void WriteProgram(this BinaryWriter writer, ProcessSpec process)
    {
        writer.WriteOptional(process.Key);
        writer.WriteTexts(process.Forgets);
        writer.Write(process.FileName);
        writer.WriteTexts(process.Arguments);
        writer.Write(process.WorkingDirectory);
        writer.WritePairs(process.Environment);
        writer.WriteSpan(process.TimeLimit);
        writer.WriteOptional(process.InputPath);
        writer.WriteOptional(process.OutputPath);
        writer.WriteOptional(process.ErrorPath);
        writer.WriteOptional(process.OutputFile);
        writer.WriteOptional(process.ErrorFile);
        writer.WriteTexts(process.FailurePatterns);
        writer.WriteTexts(process.Masked);
        if (writer.WriteFlag(process.Conmon is not null))
        {
            writer.Write(process.Conmon!.PidFile);
            writer.Write(process.Conmon.LimitBytes);
            writer.Write(process.Conmon.HasShell);
            writer.WriteProgram(process.Conmon.Removal);
        }
    }

    internal static ProcessSpec ReadProgram(this BinaryReader reader) => new()
    {
        Key = reader.ReadOptional(),
        Forgets = reader.ReadTexts(),
        FileName = reader.ReadString(),
        Arguments = reader.ReadTexts(),
        WorkingDirectory = reader.ReadString(),
        Environment = reader.ReadPairs(),
        TimeLimit = reader.ReadSpan(),
        InputPath = reader.ReadOptional(),
        OutputPath = reader.ReadOptional(),
        ErrorPath = reader.ReadOptional(),
        OutputFile = reader.ReadOptional(),
        ErrorFile = reader.ReadOptional(),
        FailurePatterns = reader.ReadTexts(),
        Masked = reader.ReadTexts(),
        Conmon = reader.ReadBoolean()
            ? new ConmonSpec(reader.ReadString(), reader.ReadInt64(), reader.ReadBoolean(), reader.ReadProgram())
            : null,
    };

    /// <summary>Writes a program's result, or else why it has none.</summary>
    internal static void WriteEnd(this BinaryWriter writer, ProcessResult? result, Exception? failure)
    {
        if (!writer.WriteFlag(result is not null))
        {
            writer.Write((int)((failure as SwarmException)?.Code ?? ErrorCode.None));
            writer.Write(failure!.Message);
            writer.Write(failure.HResult);
            return;
        }

        writer.Write((int)result!.End);

        // A program that did not start has no exit code, so that field has its cause.
        writer.Write(result.End == ProcessEnd.NotStarted ? (int)result.Cause : result.ExitCode);
        writer.Write(result.OutputTail);
        writer.Write(result.ErrorTail);
        writer.WriteUsage(result.Usage);
        writer.Write(result.IsOutputCut);
        writer.WriteOptional(result.FailureMatch);
        writer.Write(result.RunTime.Ticks);
        writer.Write(result.Age.Ticks);
        writer.WriteLast(result.Answer);
    }

    /// <summary>Reads a program's result, or throws what its run has thrown.</summary>
    internal static ProcessResult ReadEnd(this BinaryReader reader)
    {
        if (!reader.ReadBoolean())
        {
            (ErrorCode code, string message) = ((ErrorCode)reader.ReadInt32(), reader.ReadString());
            throw code == ErrorCode.None
                ? new IOException(message, reader.ReadInt32()) : new SwarmException(code, message);
        }

        (ProcessEnd end, int number) = ((ProcessEnd)reader.ReadInt32(), reader.ReadInt32());
        (string output, string error) = (reader.ReadString(), reader.ReadString());
        return new(end, end == ProcessEnd.NotStarted ? 0 : number, output, error)
        {
            Cause = end == ProcessEnd.NotStarted ? (StatusCause)number : default,
            Usage = reader.ReadUsage(),
            IsOutputCut = reader.ReadBoolean(),
            FailureMatch = reader.ReadOptional(),
            RunTime = new TimeSpan(reader.ReadInt64()),
            Age = new TimeSpan(reader.ReadInt64()),
            Answer = reader.ReadLast(),
        };
    }
}
