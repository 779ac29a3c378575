namespace Swarm.Cli;

/// <summary>Recognises the file of a campaign program by its name.</summary>
internal static class ProgramFile
{
    /// <summary>Whether a path names a C# file or project.</summary>
    internal static bool Is(string path) => Path.GetExtension(path) == ".cs" || IsProject(path);

    /// <summary>Whether a path names a C# project, which only the .NET SDK builds.</summary>
    internal static bool IsProject(string path) => Path.GetExtension(path) == ".csproj";
}
