namespace Swarm.Sdk.Functions.Values;

/// <summary>A file travels as its path at the receiver. The sink makes it an input, output or attachment.</summary>
internal static class FileConverter
{
    internal static IReadOnlyList<Type> Types { get; } =
        [typeof(FileInfo), typeof(UserFile), typeof(Output), typeof(Input), typeof(StepFile), typeof(PythonObject)];

    /// <summary>The path of a file that a function has got.</summary>
    /// <exception cref="SwarmException">The file was named elsewhere, so nothing has staged it.</exception>
    internal static string Require(string? stagedPath) => stagedPath ?? throw new SwarmException(
        ErrorCode.CampaignInvalid,
        "A file has a Path only inside a function that takes or captures it. Put the file into a variable outside the "
        + "function, and use that inside.");

    /// <summary>The file at a path that a value names, as one of the <see cref="Types"/>.</summary>
    internal static object Read(string name, Type type, ValueReader reader)
    {
        string path = reader.PathOf(name);
        reader.OnFile?.Invoke(path, type);
        return type == typeof(FileInfo) ? new FileInfo(path)
            : type == typeof(UserFile) ? new UserFile(path) { IsStaged = true }
            : type == typeof(PythonObject) ? new PythonObject(path)
            : type == typeof(Output) ? Output.At(path)
            : type == typeof(StepFile) ? StepFile.At(path)
            : (object)new Input(path) { StagedPath = path };
    }
}
