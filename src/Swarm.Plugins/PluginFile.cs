using System.Reflection;
using System.Runtime.Loader;
using Swarm.Model;
using Swarm.Plugins.Program;

namespace Swarm.Plugins;

/// <summary>
/// Plugins that a site brings: an assembly with <see cref="IActivityPlugin"/> in it, or any program that speaks JSON
/// lines. Data movers come in assemblies too.
/// </summary>
public static class PluginFile
{
    /// <summary>Whether a word of an agent's list of plugins names a file, and not a plugin that it has.</summary>
    public static bool IsFile(string word) => word.Contains('/', StringComparison.Ordinal);

    /// <summary>Loads the plugins of a file.</summary>
    /// <exception cref="SwarmException">There are none in it; the message says why.</exception>
    public static IReadOnlyList<IActivityPlugin> Load(string path)
    {
        if (IsAssembly(path))
        {
            return LoadAssembly<IActivityPlugin>(path);
        }

        string file = Existing(path);
        return File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute)
            ? [new ProgramPlugin(file)] : throw Refused(file, "it is not executable; chmod +x it");
    }

    /// <summary>Whether a file is taken for an assembly, by its name.</summary>
    internal static bool IsAssembly(string path) => path.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    /// <summary>Loads an assembly, and makes one of each public class in it that keeps a contract.</summary>
    /// <typeparam name="T">The contract.</typeparam>
    /// <exception cref="SwarmException">There are none in it; the message says why.</exception>
    internal static IReadOnlyList<T> LoadAssembly<T>(string path)
        where T : class
    {
        string file = Existing(path);
        try
        {
            return Make<T>(file);
        }
        catch (Exception failure) when (failure is not SwarmException)
        {
            Exception cause = failure.InnerException ?? (failure as ReflectionTypeLoadException)?.LoaderExceptions[0]
                ?? failure;
            throw Refused(file, Printable.Of(cause.Message, 300));
        }
    }

    private static string Existing(string path) => Path.GetFullPath(path) is var file && File.Exists(file)
        ? file : throw Refused(file, "there is no such file; write its absolute path");

    private static List<T> Make<T>(string file)
        where T : class
    {
        Assembly assembly = new OwnContext(file).LoadFromAssemblyPath(file);
        AssemblyName ours = typeof(IActivityPlugin).Assembly.GetName();
        int contract = ours.Version!.Major;
        int wanted = assembly.GetReferencedAssemblies()
            .FirstOrDefault(one => one.Name == ours.Name)?.Version?.Major ?? contract;
        if (wanted > contract)
        {
            throw Refused(
                file, $"it was built for plugin contract {wanted}, and this agent has {contract}; update the agent");
        }

        List<T> made =
        [
            .. assembly.GetExportedTypes()
                .Where(type => type is { IsClass: true, IsAbstract: false } && type.IsAssignableTo(typeof(T)))
                .Select(type => (T)Activator.CreateInstance(type)!),
        ];
        return made.Count > 0 ? made : throw Refused(file, $"no public class in it is an {typeof(T).Name}");
    }

    private static SwarmException Refused(string file, string why) =>
        new(ErrorCode.PluginFailed, $"the plugin '{Printable.Of(file, 200)}' cannot be used: {why}");

    /// <summary>
    /// What an assembly brings along is its own; only the contract and what it is made of are the agent's.
    /// </summary>
    private sealed class OwnContext(string file) : AssemblyLoadContext(Path.GetFileName(file))
    {
        private static readonly string[] s_shared =
            [.. new[] { typeof(IActivityPlugin), typeof(ActivitySpec) }.Select(type => type.Assembly.GetName().Name!)];

        private readonly AssemblyDependencyResolver _resolver = new(file);

        protected override Assembly? Load(AssemblyName assemblyName) =>
            !s_shared.Contains(assemblyName.Name) && _resolver.ResolveAssemblyToPath(assemblyName) is { } path
                ? LoadFromAssemblyPath(path) : null;
    }
}
