using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Text;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>The assemblies that some functions need, without those of .NET and Swarm, as bundled inputs.</summary>
internal sealed class CodeBundle
{
    private static readonly string s_runtime = Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "";

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly HashSet<Assembly> _assemblies = [];

    /// <summary>Stores the assemblies, those that they refer to, and those of their packages.</summary>
    /// <exception cref="UnsendableException">One has no file.</exception>
    internal CodeBundle(IEnumerable<Assembly> roots)
    {
        foreach (Assembly root in roots)
        {
            Add(root);
        }

        foreach (string folder in _assemblies.Select(one => Path.GetDirectoryName(one.Location)).OfType<string>()
            .Where(folder => folder != s_runtime).Distinct())
        {
            AddNativeLibraries(folder);
        }

        Inputs = [.. _files.Select(file => new Input(file.Value, $"{ValueFiles.Code}/{file.Key}"))];
        Key = Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', _files))).ToString()[^16..];
    }

    /// <summary>The campaign's program if it was loaded from memory, with its image.</summary>
    internal static (Assembly Program, byte[] Image)? Hosted { get; set; }

    internal Input[] Inputs { get; }

    /// <summary>A digest of all files.</summary>
    internal string Key { get; }

    /// <summary>The assemblies that are part of the campaign, as opposed to libraries.</summary>
    internal IEnumerable<Assembly> Own => _assemblies.Where(IsOwn);

    internal CodeGraph Graph => field ??= new([.. Own.OrderBy(one => one.GetName().Name, StringComparer.Ordinal)]);

    /// <summary>The name and a digest of each file that can affect a result.</summary>
    internal IEnumerable<KeyValuePair<string, string>> Files =>
        _files.Where(file => !file.Key.EndsWith(".pdb", StringComparison.Ordinal));

    /// <summary>The same without the campaign's own assemblies.</summary>
    internal IEnumerable<KeyValuePair<string, string>> PackageFiles =>
        Files.ExceptBy(Own.Select(assembly => $"{assembly.GetName().Name}.dll"), file => file.Key);

    internal static bool IsOwn(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Any(name => name.Name == typeof(Campaign).Assembly.GetName().Name);

    internal static byte[] ImageOf(Assembly assembly) => Hosted is var (program, image) && program == assembly ? image
        : assembly.Location is [_, ..] path ? File.ReadAllBytes(path)
        : throw new UnsendableException(
            $"the assembly {assembly.GetName().Name} has no file", "do not publish the campaign as a single file");

    // A self-contained program has .NET in its own folder, and any other has the frameworks side by side.
    internal static bool IsInstalled(Assembly assembly) =>
        assembly == typeof(Campaign).Assembly || assembly == typeof(Digest).Assembly
        || (Path.GetDirectoryName(assembly.Location) is { } folder
            && (folder == s_runtime
                ? assembly.GetName().Name!.Split('.')[0] is "System" or "Microsoft" or "netstandard" or "mscorlib"
                    or "WindowsBase"
                : folder.Contains("/shared/Microsoft.AspNetCore.App/", StringComparison.Ordinal)));

    private void Add(Assembly assembly)
    {
        if (IsInstalled(assembly) || !_assemblies.Add(assembly))
        {
            return;
        }

        Store($"{assembly.GetName().Name}.dll", ImageOf(assembly));
        if (Path.ChangeExtension(assembly.Location, ".pdb") is var symbols && File.Exists(symbols))
        {
            Store($"{assembly.GetName().Name}.pdb", File.ReadAllBytes(symbols));
        }

        foreach (AssemblyName reference in assembly.GetReferencedAssemblies().Concat(PackageAssemblies.Of(assembly)))
        {
            try
            {
                Add(AssemblyLoadContext.GetLoadContext(assembly)!.LoadFromAssemblyName(reference));
            }
            catch (FileNotFoundException)
            {
                // It is optional or for another platform, so this program cannot use it either.
            }
        }
    }

    private void AddNativeLibraries(string folder)
    {
        string platform = $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();
        foreach (string library in new[] { folder, Path.Combine(folder, "runtimes", platform, "native") }
            .Where(Directory.Exists).SelectMany(one => Directory.EnumerateFiles(one, "*.so*"))
            .Where(file => Path.GetFileName(file).Split('.').Contains("so")))
        {
            Store(Path.GetFileName(library), File.ReadAllBytes(library));
        }
    }

    private void Store(string name, byte[] content) =>
        _files[name] = GeneratedFiles.Write("code", append => append(content));
}
