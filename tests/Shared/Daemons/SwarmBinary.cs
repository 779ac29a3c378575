namespace Swarm.Tests;

/// <summary>Locates the built programs relative to the test assembly.</summary>
internal static class SwarmBinary
{
    /// <summary>The build configuration, as spelled in the output folder's name.</summary>
    internal static string Configuration =>
        Path.GetFileName(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));

    /// <summary>The root of the repository.</summary>
    internal static string Repository { get; } = FindRepository();

    /// <summary>The folder of the published build, which the scripts name in <c>SWARM_PUBLISHED</c>.</summary>
    internal static string? Published { get; } = Environment.GetEnvironmentVariable("SWARM_PUBLISHED");

    /// <summary>The folder of <c>swarm</c>: the published build, or else the build output.</summary>
    internal static string Folder { get; } = Published ?? Built("Swarm.Cli");

    /// <summary>The command line that runs <c>swarm</c>.</summary>
    internal static IReadOnlyList<string> Command { get; } = Find(Folder, "swarm");

    /// <summary>Whether <see cref="Command"/> is the native program.</summary>
    internal static bool IsNative => File.Exists(Path.Combine(Folder, "swarm-managed"));

    /// <summary>The command line that runs <c>swarm</c> on .NET, for tests of what that loads.</summary>
    internal static IReadOnlyList<string> Managed => IsNative ? Find(Folder, "swarm-managed") : Command;

    /// <summary>The command line that runs the simulator.</summary>
    internal static IReadOnlyList<string> Simulator => Find(Built("Swarm.Simulation"), "Swarm.Simulation");

    private static string FindRepository()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Swarm.sln")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new DirectoryNotFoundException("the tests are outside the repository");
    }

    /// <summary>The build output folder of a project.</summary>
    internal static string Built(string project) =>
        Path.Combine(Repository, "artifacts", "bin", project, Configuration);

    private static string[] Find(string folder, string name)
    {
        string program = Path.Combine(folder, name);
        string library = Path.Combine(folder, $"{name}.dll");
        return File.Exists(program) ? [program]
            : File.Exists(library) ? ["dotnet", "exec", library]
            : throw new FileNotFoundException($"'{library}' is not built: build the solution first");
    }
}
