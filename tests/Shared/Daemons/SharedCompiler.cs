namespace Swarm.Tests;

/// <summary>The C# compiler server that <c>scripts/with-compiler.sh</c> runs for all builds of the tests.</summary>
internal static class SharedCompiler
{
    internal const string Variable = "SharedCompilationId";

    /// <summary>The server's name; null if the tests run without one.</summary>
    internal static string? Id => Environment.GetEnvironmentVariable(Variable);

    /// <summary>
    /// Lets builds with another <c>XDG_RUNTIME_DIR</c> find the server. They look for its named mutex, which .NET keeps
    /// below that folder, and would each start a server of their own.
    /// </summary>
    internal static void MakeVisibleIn(string runtimeFolder)
    {
        if (Id is not null)
        {
            string own = Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR") ?? Path.Combine(
                Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
                ".dotnet/corefx/Runtime/SharedMemory");
            Directory.CreateSymbolicLink(Path.Combine(runtimeFolder, ".dotnet"), Path.Combine(own, ".dotnet"));
        }
    }
}
