namespace Swarm.Model;

/// <summary>An input that is staged before an activity runs.</summary>
/// <param name="Ref">The source.</param>
/// <param name="Name">
/// The path below the working directory; empty for a whole <see cref="DataRef.Output"/>, whose files keep their paths.
/// </param>
/// <param name="Executable">Whether the file is made executable.</param>
public sealed record ActivityInput(DataRef Ref, string Name, bool Executable = false)
{
    /// <summary>Whether the activity only reads it, so that it can be shared instead of copied.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>
    /// Whether the activity gets a private copy that it may change or delete. It overrides <see cref="IsReadOnly"/>.
    /// </summary>
    public bool IsWritable { get; init; }

    /// <summary>
    /// Whether the activity runs without it if its producer fails, is skipped or is canceled. Only a
    /// <see cref="DataRef.Output"/> can have it, and then all inputs from that producer must.
    /// </summary>
    public bool IsIfCompleted { get; init; }

    /// <summary>
    /// Copies in external storage that are tried in order if <see cref="Ref"/> cannot be fetched or has the wrong
    /// digest.
    /// Those with the scheme <c>file</c> or <c>local</c> are skipped.
    /// </summary>
    public IReadOnlyList<DataRef.Uri> Mirrors { get; init; } = [];

    /// <summary>
    /// Whether a reference can be a mirror. An agent's own files cannot: <c>allow.data</c> covers them.
    /// </summary>
    internal static bool CanBeMirror(DataRef.Uri reference) => reference.Scheme is not ("file" or "local");

    /// <summary>Creates an input with its default name: the path of a bundled file, otherwise the base name.</summary>
    public static ActivityInput Of(DataRef reference, bool executable = false) =>
        new(reference, reference is DataRef.Relative relative ? relative.Path : reference.BaseName, executable);
}
