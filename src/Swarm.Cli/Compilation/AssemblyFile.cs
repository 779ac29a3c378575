using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Swarm.Cli.Compilation;

/// <summary>Reads the installed assemblies without loading them, which the native program cannot do.</summary>
internal static class AssemblyFile
{
    internal static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, $"{name}.dll");

    /// <summary>The id that changes with each build of an assembly.</summary>
    internal static string BuildOf(string name) =>
        Read(name, metadata => metadata.GetGuid(metadata.GetModuleDefinition().Mvid).ToString());

    /// <summary>The same for all that decides what the built-in compiler makes of a file.</summary>
    internal static string BuildOfSwarm() => $"{BuildOf("swarm")}\0{BuildOf("Swarm.Sdk")}\0{BuildOf("Swarm.Model")}";

    /// <summary>The names of the assemblies that one refers to.</summary>
    internal static string[] ReferencesOf(string name) => Read(name, metadata => metadata.AssemblyReferences
        .Select(reference => metadata.GetString(metadata.GetAssemblyReference(reference).Name)).ToArray());

    private static T Read<T>(string name, Func<MetadataReader, T> read)
    {
        using PEReader file = new(File.OpenRead(PathOf(name)));
        return read(file.GetMetadataReader());
    }
}
