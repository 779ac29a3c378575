using System.Runtime.CompilerServices;

namespace Swarm.Tests;

/// <summary>The tools that scripts/install.sh unpacks. Functions load a test assembly without xUnit.</summary>
internal static class TestTools
{
    internal static string Folder => Path.GetFullPath("../../../tools", AppContext.BaseDirectory);

    /// <summary>Puts the supported broker first on PATH, or the folder that <c>SWARM_TEST_NATS</c> names.</summary>
    [ModuleInitializer]
    internal static void ChooseBroker()
    {
        string folder = Environment.GetEnvironmentVariable("SWARM_TEST_NATS")
            ?? Path.GetDirectoryName(Path.Combine(Folder, RequiresToolAttribute.ReplicatingNats))!;
        string path = Environment.GetEnvironmentVariable("PATH") ?? "";

        // This runs again when a test loads its assembly as a plugin, and PATH is a part of a reusable result's key.
        if (!path.Split(':').Contains(folder))
        {
            Environment.SetEnvironmentVariable("PATH", $"{folder}:{path}");
        }
    }
}
