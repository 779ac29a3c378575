using Google.Protobuf;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// Converts small model types to and from protobuf. Decoding validates untrusted input: the result satisfies the
/// model's invariants, or a <see cref="FormatException"/> is thrown.
/// </summary>
public static class ModelCodec
{
    // About 570 years. Longer durations are clamped to this, so that clients can compute with them without overflow.
    private const long MaxMicros = 1L << 54;

    /// <summary>Encodes a digest.</summary>
    public static V1.Digest Encode(Digest digest) =>
        new() { Sha256 = UnsafeByteOperations.UnsafeWrap(digest.ToArray()) };

    /// <summary>Decodes a digest.</summary>
    /// <exception cref="FormatException">It is missing or is not 32 bytes long.</exception>
    public static Digest Decode(V1.Digest? wire) => wire?.Sha256.Length == Digest.SizeBytes
        ? new Digest(wire.Sha256.Span)
        : throw new FormatException(
            wire is null ? "a digest is missing" : $"a digest has {wire.Sha256.Length} bytes, not {Digest.SizeBytes}");

    /// <summary>Encodes resources.</summary>
    public static V1.Resources Encode(Resources resources) => new()
    {
        MilliCores = resources.MilliCores,
        MemoryBytes = resources.MemoryBytes,
        Gpus = resources.Gpus,
    };

    /// <summary>Decodes resources. The caller validates the amounts.</summary>
    public static Resources Decode(V1.Resources wire) => new(wire.MilliCores, wire.MemoryBytes, wire.Gpus);

    /// <summary>Encodes the figures of a run.</summary>
    public static V1.RunFigures Encode(RunFigures figures) => new()
    {
        StagedBytes = figures.StagedBytes,
        StagingMicros = figures.StagingMicros,
        RunMicros = figures.RunMicros,
        KeepMicros = figures.KeepMicros,
        Usage = Encode(figures.Usage),
        Reused = figures.IsReused,
        RerunReason = figures.RerunReason,
        Environment = figures.Environment,
        InputBytes = figures.InputBytes,
        GrantedMemoryBytes = figures.Granted.MemoryBytes,
        GrantedMicros = figures.Granted.Micros,
    };

    /// <summary>Encodes resource usage; null if nothing was measured.</summary>
    public static V1.ProgramUsage? Encode(ProgramUsage usage) => usage == ProgramUsage.None ? null : new()
    {
        CpuMicros = usage.CpuMicros,
        PeakMemoryBytes = usage.PeakMemoryBytes,
        ReadBytes = usage.ReadBytes,
        WrittenBytes = usage.WrittenBytes,
    };

    /// <summary>Decodes resource usage; null means that nothing was measured.</summary>
    /// <exception cref="FormatException">A figure is negative.</exception>
    public static ProgramUsage Decode(V1.ProgramUsage? wire) => wire switch
    {
        null => ProgramUsage.None,
        { CpuMicros: >= 0, PeakMemoryBytes: >= 0, ReadBytes: >= 0, WrittenBytes: >= 0 } =>
            new ProgramUsage(Time(wire.CpuMicros), wire.PeakMemoryBytes, wire.ReadBytes, wire.WrittenBytes),
        _ => throw new FormatException("a program's resource usage is negative"),
    };

    /// <summary>Decodes the figures of a run; null means that nothing was measured.</summary>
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
                Environment = wire.Environment,

                // Older agents accept an entry whatever these are.
                InputBytes = Math.Max(0, wire.InputBytes),
                Granted = new(Math.Max(0, wire.GrantedMemoryBytes), Math.Max(0, wire.GrantedMicros)),
            }
            : throw new FormatException("a run's figures are negative");
    }

    /// <summary>Encodes an activity state.</summary>
    public static V1.ActivityState Encode(ActivityState state) => (V1.ActivityState)state;

    /// <summary>Decodes an activity state.</summary>
    /// <exception cref="FormatException">The state is unknown to this version.</exception>
    public static ActivityState Decode(V1.ActivityState wire) =>
        (ActivityState)wire is >= ActivityState.Created and <= ActivityState.Skipped
            ? (ActivityState)wire
            : throw new FormatException($"{(int)wire} is not a known activity state");

    /// <summary>Encodes an output file.</summary>
    public static V1.OutputFile Encode(OutputFile file) => new()
    {
        Path = file.Path,
        SizeBytes = (ulong)file.SizeBytes,
        Digest = Encode(file.Digest),
        Executable = file.Executable,
        IsDirectory = file.IsDirectory,
        WriteOrder = file.WriteOrder,
    };

    /// <summary>Decodes an output file.</summary>
    /// <exception cref="FormatException">Its path is not normalized, or its size or digest is invalid.</exception>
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

    /// <summary>Decodes a bundled file.</summary>
    /// <exception cref="FormatException">Its path is not normalized, or its size or digest is invalid.</exception>
    public static CarriedFile Decode(V1.CarriedFile wire) =>
        new(PlainPath(wire.Path), Size(wire.SizeBytes), Decode(wire.Digest), wire.Executable);

    private static string PlainPath(string path) => path.Length > 0 && RefPath.Normalize(path, path) == path
        ? path
        : throw new FormatException($"'{Printable.Of(path)}' is not a plain relative path");

    private static long Size(ulong sizeBytes) => sizeBytes <= long.MaxValue
        ? (long)sizeBytes
        : throw new FormatException($"a size of {sizeBytes} bytes is out of range");

    private static long Time(long micros) => Math.Min(micros, MaxMicros);
}
