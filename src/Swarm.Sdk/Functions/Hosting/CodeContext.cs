using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Text;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Loads a campaign's assemblies from the working directory of the current call, apart from the host's own packages.
/// </summary>
/// <param name="loadsFiles">Whether that folder outlives the process. That of a warm host's call does not.</param>
internal sealed class CodeContext(bool loadsFiles) : AssemblyLoadContext("campaign")
{
    private const int CloseOnExec = 0x80000;

    private readonly Dictionary<string, Type> _types = [];
    private int _descriptor = -1;
    private bool _isPrepared;

    // The folder that assemblies have as their location; null if they are read into memory.
    private string? _home;

    /// <summary>The working directory of the current call.</summary>
    internal string Folder { get; private set; } = "";

    internal StaticWatch Statics => field ??= new(TypeOf);

    internal KeptValues Captured { get; } = new();

    private string CodeFolder => _home ?? Path.Combine(Folder, ValueFiles.Code);

    /// <summary>Begins a call in a working directory. All calls of a process have the same code there.</summary>
    internal void Enter(string folder)
    {
        Folder = folder;
        if (!_isPrepared)
        {
            _isPrepared = true;
            Prepare();
        }
        else if (_descriptor >= 0)
        {
            int next = OpenCode();
            _ = Duplicate(next, _descriptor, CloseOnExec);
            _ = Close(next);
        }
    }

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
        string path = PathOf(assemblyName);
        Assembly? loaded = !File.Exists(path) ? null
            : _home is null ? LoadFromStream(new MemoryStream(File.ReadAllBytes(path))) : LoadFromAssemblyPath(path);
        if (loaded?.EntryPoint is not null && CodeBundle.IsOwn(loaded))
        {
            Assembly.SetEntryAssembly(loaded);
        }

        return loaded;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        new[] { unmanagedDllName, $"{unmanagedDllName}.so", $"lib{unmanagedDllName}.so", $"lib{unmanagedDllName}" }
            .Select(name => Path.Combine(CodeFolder, name)).FirstOrDefault(File.Exists) is { } path
            ? LoadUnmanagedDllFromPath(path) : 0;

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "dup3")]
    private static extern int Duplicate(int from, int to, int flags);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);

    // A package remembers where its files are, so a warm host gives it a path that leads to the folder of each call.
    // The one assembly of a program without a build folder has no files to find.
    private void Prepare()
    {
        string code = CodeFolder;
        if (!Directory.Exists(code) || (!loadsFiles && Directory.EnumerateFileSystemEntries(code)
            .Count(entry => Path.GetFileName(entry) != LocalZone.RulesFile) < 2))
        {
            return;
        }

        _descriptor = loadsFiles ? -1 : OpenCode();
        _home = loadsFiles ? code : $"/proc/{Environment.ProcessId}/fd/{_descriptor}";
        AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", $"{_home}/");

        // Otherwise a type that .NET looks up by name, or a plugin of Assembly.LoadFrom, would miss these assemblies.
        _ = EnterContextualReflection();
        Default.Resolving += (_, name) => File.Exists(PathOf(name)) ? LoadFromAssemblyName(name) : null;
    }

    private int OpenCode() =>
        Open(Encoding.UTF8.GetBytes($"{Path.Combine(Folder, ValueFiles.Code)}\0"), CloseOnExec) is >= 0 and int opened
            ? opened : throw new IOException($"The code cannot be opened: {Marshal.GetLastPInvokeErrorMessage()}");

    private string PathOf(AssemblyName name) => Path.Join(CodeFolder, name.CultureName, $"{name.Name}.dll");
}
