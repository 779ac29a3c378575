using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Plugins;
using Swarm.Plugins.Function;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>
/// A cheap fingerprint of an activity's environment on this host: its variables, its programs and their Python
/// packages.
/// </summary>
internal static class HostFingerprint
{
    // HOME, USER and TMPDIR are omitted, because they should not affect a program's output.
    private static readonly string[] s_variables = ["PATH", "LANG", "LC_ALL", "TZ"];

    // The interpreter of each plugin whose first argument is a script or workflow.
    private static readonly Dictionary<string, string> s_tools = new(StringComparer.Ordinal)
    {
        ["python"] = "python3",
        ["dask"] = "python3",
        ["parsl"] = "python3",
        ["function"] = "dotnet",
        ["snakemake"] = "snakemake",
        ["cwltool"] = "cwltool",
    };

    // The default options skip inaccessible entries.
    private static readonly EnumerationOptions s_readable = new();

    private static string Home => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    /// <summary>Strings that stay the same as long as the environment is unchanged.</summary>
    internal static IEnumerable<string> Of(ActivitySpec spec)
    {
        Dictionary<string, string> variables = s_variables.ToDictionary(name => name, name => Variable(spec, name));
        string program = spec.Options.GetValueOrDefault("shell") ?? (spec.Arguments is [string first, ..] ? first : "");
        // Parsl's default Python is the one beside its worker program.
        string[] workers = spec.Plugin == "parsl" ? ["process_worker_pool.py"] : [];
        string[] tools = [program, .. ToolsOf(spec, variables), .. workers];
        return
        [
            .. s_variables.Select(name => variables[name]),
            .. program == FunctionCalls.Program ? [Describe(BundledRuntime.Assembly)] : Array.Empty<string>(),
            .. tools.Select(tool => Find(tool, variables)).SelectMany(path =>
                path is null ? [""] : PackagesOf(path).Prepend(path).Select(Describe)),
        ];
    }

    internal static Digest DigestOf(ActivitySpec spec) =>
        Digest.Of(Encoding.UTF8.GetBytes(string.Join('\0', Of(spec))));

    /// <summary>The parts of an activity that its fingerprint depends on.</summary>
    internal static ActivitySpec BasisOf(ActivitySpec spec) => new()
    {
        Name = spec.Name,
        Plugin = spec.Plugin,
        Arguments = [.. spec.Arguments.Take(1)],
        Options = spec.Options.Where(one => one.Key is "shell" or "python" or "venv" or "conda").ToDictionary(),
        Environment = spec.Environment,
    };

    private static string[] ToolsOf(ActivitySpec spec, Dictionary<string, string> variables)
    {
        if (!s_tools.TryGetValue(spec.Plugin, out string? tool))
        {
            return [""];
        }

        tool = Option("python") ?? tool;
        if (Option("venv") is { } venv)
        {
            return [Path.Combine(venv, "bin", tool)];
        }

        string[] homes = Option("conda") is { } conda ? CondaHomes(conda, spec, variables) : [];
        return homes.Length == 0 ? [tool] : [.. homes.Select(home => Path.Combine(home, "bin", tool))];

        string? Option(string name) => spec.Options.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;
    }

    // The usual locations of a named environment. Each tool has its own order, so all that exist count.
    private static string[] CondaHomes(string name, ActivitySpec spec, Dictionary<string, string> variables)
    {
        if (name.Contains('/'))
        {
            return [name];
        }

        string[] tools = ["conda", "mamba", Variable(spec, "CONDA_EXE"), Variable(spec, "MAMBA_EXE")];
        string[] roots =
        [
            .. tools.Select(tool => Find(tool, variables)).OfType<string>()
                .Select(path => PrefixOf(FileCalls.RealPath(path) ?? path)),
            .. Folders("MAMBA_ROOT_PREFIX"), $"{Home}/micromamba", $"{Home}/.local/share/mamba",
        ];
        string[] parents =
        [
            .. Folders("CONDA_ENVS_PATH"), .. Folders("CONDA_ENVS_DIRS"),
            .. roots.Select(root => Path.Combine(root, "envs")), $"{Home}/.conda/envs",
        ];
        IEnumerable<string> homes = name == "base" ? roots : parents.Select(parent => Path.Combine(parent, name));
        return [.. homes.Where(Directory.Exists).Distinct()];

        string[] Folders(string list) => Variable(spec, list).Split(':', StringSplitOptions.RemoveEmptyEntries);
    }

    private static string Variable(ActivitySpec spec, string name) =>
        spec.Environment.GetValueOrDefault(name) ?? name switch
        {
            "LANG" => RunEnvironment.Locale,
            "LC_ALL" => "",
            _ => Environment.GetEnvironmentVariable(name) ?? "",
        };

    // A program with a relative path is an input, which is already identified by its content.
    private static string? Find(string program, Dictionary<string, string> variables) =>
        program.Length == 0 || (program.Contains('/') && !Path.IsPathRooted(program)) ? null
            : ProgramFinder.Find(new ProcessSpec
            {
                FileName = program,
                WorkingDirectory = "/",
                Environment = variables,
            });

    // Any package change adds or removes an entry in these folders, and so changes their modification times.
    private static IEnumerable<string> PackagesOf(string program)
    {
        string prefix = PrefixOf(program);
        string conda = Path.Combine(prefix, "conda-meta");
        bool isPython = Path.GetFileName(program).StartsWith("python", StringComparison.Ordinal)
            || File.Exists(Path.Combine(prefix, "pyvenv.cfg")) || Directory.Exists(conda);
        return !isPython ? [] : new[] { prefix, "/usr", "/usr/local", Path.Combine(Home, ".local") }
            .SelectMany(folder => new[] { $"{folder}/lib", $"{folder}/lib64" })
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateDirectories(folder, "python3*", s_readable))
            .SelectMany(python => new[] { $"{python}/site-packages", $"{python}/dist-packages" })
            .Append(conda)
            .Where(Directory.Exists)
            .Distinct()
            .Order(StringComparer.Ordinal);
    }

    private static string PrefixOf(string program) =>
        Path.GetDirectoryName(Path.GetDirectoryName(program)) ?? "/";

    private static string Describe(string path) =>
        FileCalls.Stat(path, follow: true) is { } facts ? $"{path} {facts.SizeBytes} {facts.WrittenNanos}" : path;
}
