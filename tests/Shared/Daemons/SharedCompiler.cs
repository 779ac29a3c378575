namespace Swarm.Tests;

/// <summary>The C# compiler server that <c>scripts/with-compiler.sh</c> runs for all builds of the tests.</summary>
internal static class SharedCompiler
{
    internal const string Variable = "SharedCompilationId";

    private const string Mutexes = ".dotnet/shm/global";

    /// <summary>The server's name; null if the tests run without one.</summary>
    internal static string? Id => Environment.GetEnvironmentVariable(Variable);

    /// <summary>
    /// Lets builds with another <c>XDG_RUNTIME_DIR</c> find the server. They look for its named mutex, which .NET keeps
    /// below that folder, and would each start a server of their own. .NET follows no symbolic link there.
    /// </summary>
    internal static void MakeVisibleIn(string runtimeFolder)
    {
        string own = Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR") ?? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".dotnet/corefx/Runtime/SharedMemory");
        string mutex = Path.Combine(own, Mutexes, $"{Id}.server");
        if (Id is null || !File.Exists(mutex))
        {
            return;
        }

        foreach (string name in Mutexes.Split('/'))
        {
            runtimeFolder = Directory.CreateDirectory(
                Path.Combine(runtimeFolder, name),
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute).FullName;
        }

        try
        {
            File.CreateHardLink(Path.Combine(runtimeFolder, Path.GetFileName(mutex)), mutex);
        }
        catch (IOException)
        {
            // The folders are on different file systems, so the builds are only slower.
        }
    }
}
