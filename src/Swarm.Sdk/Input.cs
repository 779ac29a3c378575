using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk;

/// <summary>
/// An activity's input: a data reference (<c>"data/a.txt"</c>, <c>"B://x"</c>, <c>"rsync://host/x"</c>) or another
/// activity's <see cref="Output"/>. Both convert implicitly.
/// </summary>
/// <param name="Reference">The reference, which is parsed when the campaign is dispatched.</param>
/// <param name="Name">The path below the working directory; null for the default name.</param>
public readonly record struct Input(string Reference, string? Name = null)
{
    /// <summary>Whether the activity only reads it; see <see cref="ReadOnly"/>.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Marks the input as never modified, so it is shared instead of copied where that is safe.</summary>
    /// <remarks>
    /// A folder of more than 64 files is mounted as a whole, so no file can be added to it. An input is not mounted if
    /// it contains an output or a checkpoint, beyond 256 mounts, or for a plugin that does not support mounts. If the
    /// input changes while the activity runs, the activity gets a warning, and its result is never reused.
    /// </remarks>
    public Input ReadOnly() => this with { IsReadOnly = true, IsWritable = false };

    /// <summary>Whether the activity gets a private copy; see <see cref="Writable"/>.</summary>
    public bool IsWritable { get; init; }

    /// <summary>Asks for a private copy that the activity may change or delete, as <c>gunzip</c> does.</summary>
    public Input Writable() => this with { IsWritable = true, IsReadOnly = false, IsNameImplied = false };

    /// <summary>Whether the activity can run without it; see <see cref="IfCompleted"/>.</summary>
    public bool IsIfCompleted { get; init; }

    /// <summary>
    /// Lets the activity run without this output if its producer fails, is skipped or is canceled. The variable
    /// <c>SWARM_MISSING</c> then names the producer.
    /// </summary>
    /// <remarks>
    /// The input must be an activity's output, and cannot be the program, the image or the standard input. Its producer
    /// cannot also be required by another input or by <c>After</c>. The names in <c>SWARM_MISSING</c> are not quoted,
    /// and end after 32 KiB; <c>SWARM_MISSING_COUNT</c> is always complete. <c>--resume</c> reuses the reader only if
    /// the same inputs are missing.
    /// </remarks>
    public Input IfCompleted() => this with { IsIfCompleted = true };

    /// <inheritdoc cref="Output.Path"/>
    public string Path => FileConverter.Require(StagedPath);

    internal string? StagedPath { get; init; }

    /// <summary>See <see cref="UserFile.WithCompanions"/>; null for none.</summary>
    internal IReadOnlyList<string>? CompanionSuffixes { get; init; }

    /// <summary>Whether <see cref="Name"/> is only the default of a <see cref="UserFile"/>.</summary>
    internal bool IsNameImplied { get; init; }

    /// <summary>Stages the input under another name.</summary>
    /// <param name="name">A path below the working directory of the activity that reads it.</param>
    public Input As(string name) => this with { Name = name, IsNameImplied = false };

    /// <summary>Creates an input from a data reference.</summary>
    public static Input FromString(string reference) => new(reference);

    /// <summary>Creates an input from another activity's output.</summary>
    public static Input FromOutput(Output output) => new(output.ToString());

    /// <summary>Creates an input from a data reference.</summary>
    public static implicit operator Input(string reference) => FromString(reference);

    /// <summary>Creates an input from another activity's output.</summary>
    public static implicit operator Input(Output output) => FromOutput(output);

    /// <summary>The reference, with a mark that keeps <see cref="IfCompleted"/> in a command line.</summary>
    public override string ToString() => IsIfCompleted && Campaign.Read(this) is DataRef.Output
        ? Reference + Authoring.OptionalMentions.Suffix : Reference;

    /// <summary>The input for a script or a function, which chooses its path unless the author has.</summary>
    internal Input WithoutImpliedName() => IsNameImplied ? this with { Name = null, IsNameImplied = false } : this;
}
