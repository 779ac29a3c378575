using System.Reflection;
using System.Runtime.Loader;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Loads a campaign's assemblies from the working directory of the current call.</summary>
/// <param name="loadsFiles">Whether they may stay in use. A warm host outlives the folder, so it reads them.</param>
internal sealed class CodeContext(bool loadsFiles) : AssemblyLoadContext("campaign")
{
    private readonly Dictionary<string, Type> _types = [];

    /// <summary>The working directory of the current call.</summary>
    internal string Folder { get; set; } = "";

    internal StaticWatch Statics => field ??= new(TypeOf);

    internal Type TypeOf(string name)
    {
        lock (_types)
        {
            return _types.GetValueOrDefault(name)
                ?? (_types[name] = Type.GetType(name, LoadFromAssemblyName, null, throwOnError: true)!);
        }
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string path = Path.Combine(Folder, ValueFiles.Code, $"{assemblyName.Name}.dll");
        string symbols = Path.ChangeExtension(path, ".pdb");
        return !File.Exists(path) ? null
            : loadsFiles ? LoadFromAssemblyPath(path)
            : LoadFromStream(Read(path), File.Exists(symbols) ? Read(symbols) : null);
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        new[] { unmanagedDllName, $"{unmanagedDllName}.so", $"lib{unmanagedDllName}.so", $"lib{unmanagedDllName}" }
            .Select(name => Path.Combine(Folder, ValueFiles.Code, name)).FirstOrDefault(File.Exists) is { } path
            ? LoadUnmanagedDllFromPath(path) : 0;

    private static MemoryStream Read(string path) => new(File.ReadAllBytes(path));
}
