using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Loader;
using Swarm.Model;
using Swarm.Plugins.Program;

namespace Swarm.Plugins;

/// <summary>
/// Loads a site's plugins: assemblies that implement <see cref="IActivityPlugin"/>, or programs that speak JSON lines.
/// It also loads data movers from assemblies.
/// </summary>
public static class PluginFile
{
    /// <summary>
    /// Whether an entry in an agent's plugin list is a file path rather than the name of a built-in plugin.
    /// </summary>
    public static bool IsFile(string word) => word.Contains('/', StringComparison.Ordinal);

    /// <summary>Loads the plugins of a file.</summary>
    /// <exception cref="SwarmException">The file contains no usable plugin.</exception>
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

    /// <summary>Whether a file's name marks it as an assembly.</summary>
    internal static bool IsAssembly(string path) => path.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    /// <summary>Loads an assembly and instantiates each public class that implements an interface.</summary>
    /// <typeparam name="T">The interface.</typeparam>
    /// <exception cref="SwarmException">The assembly contains no usable implementation.</exception>
    internal static IReadOnlyList<T> LoadAssembly<T>(string path)
        where T : class
    {
        string file = Existing(path);
        try
        {
            return ManagedRuntime.IsPresent ? Make<T>(file) : throw ManagedRuntime.Missing("the assembly loader");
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

    [RequiresUnreferencedCode("It loads assemblies.")]
    private static List<T> Make<T>(string file)
        where T : class
    {
        Assembly assembly = new PluginLoadContext(file).LoadFromAssemblyPath(file);
        AssemblyName ours = typeof(IActivityPlugin).Assembly.GetName();
        int contract = ours.Version!.Major;
        int wanted = assembly.GetReferencedAssemblies()
            .FirstOrDefault(one => one.Name == ours.Name)?.Version?.Major ?? contract;
        if (wanted != contract)
        {
            throw Refused(
                file,
                $"it was built for plugin contract {wanted}, and this agent has {contract}; "
                + (wanted > contract ? "update the agent" : "build it again with this release's Swarm.Plugins"));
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
    /// Isolates a plugin's dependencies. Only the plugin API and the model are shared with the agent.
    /// </summary>
    [RequiresUnreferencedCode("It loads assemblies.")]
    private sealed class PluginLoadContext(string file) : AssemblyLoadContext(Path.GetFileName(file))
    {
        private static readonly string[] s_shared =
            [.. new[] { typeof(IActivityPlugin), typeof(ActivitySpec) }.Select(type => type.Assembly.GetName().Name!)];

        private readonly AssemblyDependencyResolver _resolver = new(file);

        protected override Assembly? Load(AssemblyName assemblyName) =>
            !s_shared.Contains(assemblyName.Name) && _resolver.ResolveAssemblyToPath(assemblyName) is { } path
                ? LoadFromAssemblyPath(path) : null;
    }
}
