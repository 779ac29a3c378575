namespace Swarm.Sdk;

/// <summary>
/// A Python object that C# does not read, such as a fitted model. It travels as a pickle to other Python calls.
/// </summary>
public sealed class PythonObject
{
    internal PythonObject(string path) => Path = path;

    /// <summary>The path of its pickle.</summary>
    public string Path { get; }
}
