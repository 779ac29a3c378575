namespace Swarm.Sdk;

/// <summary>
/// <see cref="StepFile.AgentDir"/>, <see cref="StepFile.WorkingDir"/> or <see cref="StepFile.OutputDir"/>, or a path
/// below one. In a step's command it stands for that path on the agent. It declares neither an input nor an output.
/// </summary>
public sealed class StepFolder
{
    private readonly string _path;

    internal StepFolder(string path) => _path = path;

    /// <summary>A path below this one: <c>OutputDir["frame.png"]</c>.</summary>
    public StepFolder this[string path] => new($"{_path}/{path}");

    /// <summary>The reference, such as <c>@outputdir/frame.png</c>.</summary>
    public override string ToString() => _path;
}
