using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>The assemblies and packages that some functions need, without .NET and Swarm, as bundled inputs.</summary>
internal sealed class CodeBundle
{
    // Each activity stages them, and a folder beyond this probably holds more than a build.
    private const int MaxContentFiles = 1000;
    private const long MaxContentBytes = 256L << 20;

    private static readonly string s_runtime = Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "";

    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly HashSet<Assembly> _assemblies = [];
    private bool? _hasSearch;

    /// <summary>Stores the assemblies, those that they refer to, and the files of their packages.</summary>
    /// <exception cref="UnsendableException">One has no file.</exception>
    internal CodeBundle(IEnumerable<Assembly> roots)
    {
        foreach (Assembly root in roots)
        {
            Add(root);
        }

        // A function that is a package's own method refers to no assembly of the program.
        Assembly[] programs = _assemblies.Count > 0 && !Own.Any() && Assembly.GetEntryAssembly() is { } entry
            ? [entry] : [.. _assemblies];
        foreach (Assembly program in programs)
        {
            AddPackages(program);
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

    /// <summary>Why some files are not sent; null if all are.</summary>
    internal string? Warning { get; private set; }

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

    /// <summary>The campaign's code that a package may find on its own; null if no package looks for any.</summary>
    internal CodeReach? Findable =>
        (_hasSearch ??= _assemblies.Except(Own).Any(TypeSearch.IsIn)) ? Graph.Declared : null;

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

        AddByName(assembly.GetReferencedAssemblies(), assembly);
    }

    private void AddPackages(Assembly program)
    {
        if (BuildFolder.Of(program) is not { } build)
        {
            return;
        }

        AddByName(build.Assemblies, program);
        string[] content = [.. build.FindContent().Take(MaxContentFiles + 1)];
        if (content.Length > MaxContentFiles
            || content.Sum(path => new FileInfo(Path.Combine(build.Folder, path)).Length) > MaxContentBytes)
        {
            content = [];
            Warning = $"functions do not get the data files in '{Printable.Of(build.Folder)}', which are more than "
                + $"{MaxContentFiles} or {MaxContentBytes >> 20} MiB; pass those that they need as a FileInfo";
        }

        foreach (string path in build.Assets.Concat(content).Where(path => !_files.ContainsKey(path)))
        {
            string file = Path.Combine(build.Folder, path);
            Store(path, File.ReadAllBytes(file));
            if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute))
            {
                string stored = GeneratedFiles.PathOf(_files[path])!;
                File.SetUnixFileMode(stored, File.GetUnixFileMode(stored) | UnixFileMode.UserExecute);
            }
        }
    }

    private void AddByName(IEnumerable<AssemblyName> references, Assembly assembly)
    {
        foreach (AssemblyName reference in references)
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
        foreach (string library in new[] { folder, Path.Combine(folder, "runtimes", BuildFolder.Platform, "native") }
            .Where(Directory.Exists).SelectMany(one => Directory.EnumerateFiles(one, "*.so*"))
            .Where(file => Path.GetFileName(file).Split('.').Contains("so")))
        {
            Store(Path.GetFileName(library), File.ReadAllBytes(library));
        }
    }

    private void Store(string name, byte[] content) =>
        _files[name] = GeneratedFiles.Write("code", append => append(content));
}
