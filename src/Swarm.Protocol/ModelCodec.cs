using Google.Protobuf;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// Translates the small nouns between the model and the wire. What comes from outside is checked here: a decoded noun
/// keeps the model's promises, and a message that cannot be one is a <see cref="FormatException"/>.
/// </summary>
public static class ModelCodec
{
    // Some 570 years. What is said to have taken longer is cut to this, so that whoever shows it can reckon with it.
    private const long MaxMicros = 1L << 54;

    /// <summary>To the wire.</summary>
    public static V1.Digest Encode(Digest digest) =>
        new() { Sha256 = UnsafeByteOperations.UnsafeWrap(digest.ToArray()) };

    /// <summary>From the wire.</summary>
    /// <exception cref="FormatException">It is missing or has not 32 bytes.</exception>
    public static Digest Decode(V1.Digest? wire) => wire?.Sha256.Length == Digest.SizeBytes
        ? new Digest(wire.Sha256.Span)
        : throw new FormatException(
            wire is null ? "a digest is missing" : $"a digest has {wire.Sha256.Length} bytes, not {Digest.SizeBytes}");

    /// <summary>To the wire.</summary>
    public static V1.Resources Encode(Resources resources) => new()
    {
        MilliCores = resources.MilliCores,
        MemoryBytes = resources.MemoryBytes,
        Gpus = resources.Gpus,
    };

    /// <summary>From the wire; whether the amounts make sense is judged where they are used.</summary>
    public static Resources Decode(V1.Resources wire) => new(wire.MilliCores, wire.MemoryBytes, wire.Gpus);

    /// <summary>To the wire.</summary>
    public static V1.RunFigures Encode(RunFigures figures) => new()
    {
        StagedBytes = figures.StagedBytes,
        StagingMicros = figures.StagingMicros,
        RunMicros = figures.RunMicros,
        KeepMicros = figures.KeepMicros,
        Usage = Encode(figures.Usage),
        Reused = figures.IsReused,
        RerunReason = figures.RerunReason,
    };

    /// <summary>To the wire; nothing when nothing was measured.</summary>
    public static V1.ProgramUsage? Encode(ProgramUsage usage) => usage == ProgramUsage.None ? null : new()
    {
        CpuMicros = usage.CpuMicros,
        PeakMemoryBytes = usage.PeakMemoryBytes,
        ReadBytes = usage.ReadBytes,
        WrittenBytes = usage.WrittenBytes,
    };

    /// <summary>From the wire; nothing was measured when it is missing.</summary>
    /// <exception cref="FormatException">A figure is negative.</exception>
    public static ProgramUsage Decode(V1.ProgramUsage? wire) => wire switch
    {
        null => ProgramUsage.None,
        { CpuMicros: >= 0, PeakMemoryBytes: >= 0, ReadBytes: >= 0, WrittenBytes: >= 0 } =>
            new ProgramUsage(Time(wire.CpuMicros), wire.PeakMemoryBytes, wire.ReadBytes, wire.WrittenBytes),
        _ => throw new FormatException("what a program used is negative"),
    };

    /// <summary>From the wire; nothing was measured when it is missing.</summary>
    /// <exception cref="FormatException">A figure is negative.</exception>
    public static RunFigures Decode(V1.RunFigures? wire)
    {
        if (wire is null)
        {
            return RunFigures.None;
        }

        return wire is { StagedBytes: >= 0, StagingMicros: >= 0, RunMicros: >= 0, KeepMicros: >= 0 }
            ? new RunFigures(wire.StagedBytes, Time(wire.StagingMicros), Time(wire.RunMicros), Time(wire.KeepMicros))
            {
                Usage = Decode(wire.Usage),
                IsReused = wire.Reused,
                RerunReason = wire.RerunReason,
            }
            : throw new FormatException("a run's figures are negative");
    }

    /// <summary>To the wire.</summary>
    public static V1.ActivityState Encode(ActivityState state) => (V1.ActivityState)state;

    /// <summary>From the wire.</summary>
    /// <exception cref="FormatException">This version knows no such state.</exception>
    public static ActivityState Decode(V1.ActivityState wire) =>
        (ActivityState)wire is >= ActivityState.Created and <= ActivityState.Skipped
            ? (ActivityState)wire
            : throw new FormatException($"{(int)wire} is no activity state");

    /// <summary>To the wire.</summary>
    public static V1.OutputFile Encode(OutputFile file) => new()
    {
        Path = file.Path,
        SizeBytes = (ulong)file.SizeBytes,
        Digest = Encode(file.Digest),
        Executable = file.Executable,
        IsDirectory = file.IsDirectory,
        WriteOrder = file.WriteOrder,
    };

    /// <summary>From the wire.</summary>
    /// <exception cref="FormatException">Its path is not plain, or its size or digest is impossible.</exception>
    public static OutputFile Decode(V1.OutputFile wire)
    {
        OutputFile file = new(PlainPath(wire.Path), Size(wire.SizeBytes), Decode(wire.Digest), wire.Executable)
        {
            IsDirectory = wire.IsDirectory,
            WriteOrder = wire.WriteOrder,
        };
        return file.WriteOrder >= 0 && (!file.IsDirectory || file == OutputFile.EmptyDirectory(file.Path))
            ? file
            : throw new FormatException(
                $"'{Printable.Of(file.Path)}' has a negative write order, or is a folder with content");
    }

    /// <summary>From the wire.</summary>
    /// <exception cref="FormatException">Its path is not plain, or its size or digest is impossible.</exception>
    public static CarriedFile Decode(V1.CarriedFile wire) =>
        new(PlainPath(wire.Path), Size(wire.SizeBytes), Decode(wire.Digest), wire.Executable);

    private static string PlainPath(string path) => path.Length > 0 && RefPath.Normalize(path, path) == path
        ? path
        : throw new FormatException($"'{Printable.Of(path)}' is no plain path");

    private static long Size(ulong sizeBytes) => sizeBytes <= long.MaxValue
        ? (long)sizeBytes
        : throw new FormatException($"{sizeBytes} bytes are more than there can be");

    private static long Time(long micros) => Math.Min(micros, MaxMicros);
}
