using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk;

/// <summary>
/// The future output of an activity. Reading it creates a dependency. Interpolated into a command line, it becomes the
/// path of the staged data.
/// </summary>
public sealed partial class Output
{
    private readonly DataRef.Output _reference;

    internal Output(string activity, string path = "") => _reference = new DataRef.Output(activity, path);

    /// <summary>The full path of the staged file or folder, inside a function that takes or captures it.</summary>
    /// <exception cref="SwarmException">It is read outside such a function.</exception>
    public string Path => FileConverter.Require(StagedPath);

    internal DataRef.Output Reference => _reference;

    /// <summary>The step that writes it; null if that is not known here.</summary>
    internal Activity? Owner { get; init; }

    private string? StagedPath { get; init; }

    /// <summary>Selects one file or folder.</summary>
    /// <param name="path">The base name of a declared output, optionally followed by a path below it.</param>
    public Output this[string path] =>
        StagedPath is null ? new(_reference.Activity, RefPath.Join(_reference.Path, path)) { Owner = Owner }
        // A whole output of one file was staged as that file.
        : File.Exists(StagedPath) && System.IO.Path.GetFileName(StagedPath) == path ? this
        : At(System.IO.Path.Combine(StagedPath, path));

    /// <summary>Stages the output under another name.</summary>
    /// <param name="name">A path below the working directory of the activity that reads it.</param>
    public Input As(string name) => new(ToString(), name);

    /// <summary>Shares the output instead of copying it; see <see cref="Input.ReadOnly"/>.</summary>
    public Input ReadOnly() => Input.FromOutput(this).ReadOnly();

    /// <summary>Gives the reader a private copy of the output; see <see cref="Input.Writable"/>.</summary>
    public Input Writable() => Input.FromOutput(this).Writable();

    /// <summary>Lets the reader run without the output; see <see cref="Input.IfCompleted"/>.</summary>
    public Input IfCompleted() => Input.FromOutput(this).IfCompleted();

    /// <summary>
    /// The reference as text, such as <c>activity://name/path</c>. It has no character that a command line treats
    /// specially: a path with such characters is percent-encoded, and decoded when the campaign is dispatched.
    /// </summary>
    public override string ToString() => StagedPath ?? Authoring.OutputMentions.TextOf(_reference);

    /// <summary>An output as a function gets it.</summary>
    internal static Output At(string path) => new("") { StagedPath = path };
}
