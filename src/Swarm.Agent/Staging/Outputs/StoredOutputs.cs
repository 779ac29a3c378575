namespace Swarm.Agent.Staging.Outputs;

/// <summary>Output files that are in the content store.</summary>
/// <param name="BeganNanos">The earliest time that they may get, in nanoseconds since 1970; 0 for any.</param>
internal sealed record StoredOutputs(IReadOnlyList<OutputFile> Files, long BeganNanos = 0)
{
    internal static StoredOutputs None { get; } = new([]);

    /// <summary>The modes that the program gave them, by path; null if it did not run in this attempt.</summary>
    internal IReadOnlyDictionary<string, ushort>? Modes { get; init; }

    internal int? ModeOf(OutputFile file) =>
        Modes is not null && Modes.TryGetValue(file.Path, out ushort mode) ? mode : null;
}
