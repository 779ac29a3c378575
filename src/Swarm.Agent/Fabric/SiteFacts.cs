using Swarm.Agent.Execution;
using Swarm.Plugins;

namespace Swarm.Agent.Fabric;

/// <summary>
/// What an activity finds on this machine, as far as a few looks at the disk tell it apart: its variables, the programs
/// that run it, and the packages of their Python.
/// </summary>
internal static class SiteFacts
{
    // Where a program keeps its things, and who runs it, does not decide what it makes: HOME, USER and TMPDIR are out.
    private static readonly string[] s_variables = ["PATH", "LANG", "LC_ALL", "TZ"];

    // What runs an activity whose first argument is a script or a workflow.
    private static readonly Dictionary<string, string> s_tools = new(StringComparer.Ordinal)
    {
        ["python"] = "python3",
        ["dask"] = "python3",
        ["parsl"] = "python3",
        ["function"] = "dotnet",
        ["snakemake"] = "snakemake",
        ["cwltool"] = "cwltool",
    };

    // By default it passes over what this user may not read.
    private static readonly EnumerationOptions s_readable = new();

    private static string Home => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    /// <summary>The same words as long as nothing of it changed.</summary>
    internal static IEnumerable<string> Of(ActivitySpec spec)
    {
        Dictionary<string, string> variables = s_variables.ToDictionary(
            name => name,
            name => spec.Environment.GetValueOrDefault(name) ?? Environment.GetEnvironmentVariable(name) ?? "");
        string program = spec.Options.GetValueOrDefault("shell") ?? (spec.Arguments is [string first, ..] ? first : "");
        // Parsl's default Python is the one beside its worker program.
        string[] workers = spec.Plugin == "parsl" ? ["process_worker_pool.py"] : [];
        string[] tools = [program, ToolOf(spec, variables), .. workers];
        return
        [
            .. s_variables.Select(name => variables[name]),
            .. tools.Select(word => Find(word, variables)).SelectMany(path =>
                path is null ? [""] : PackagesOf(path).Prepend(path).Select(FactsOf)),
        ];
    }

    private static string ToolOf(ActivitySpec spec, Dictionary<string, string> variables)
    {
        if (!s_tools.TryGetValue(spec.Plugin, out string? tool))
        {
            return "";
        }

        tool = Option("python") ?? tool;
        string? home = Option("venv") ?? (Option("conda") is { } conda ? CondaHome(conda, variables) : null);
        return home is null ? tool : Path.Combine(home, "bin", tool);

        string? Option(string name) => spec.Options.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;
    }

    // Where conda makes an environment that has only a name, unless its settings say otherwise.
    private static string? CondaHome(string name, Dictionary<string, string> variables)
    {
        string? conda = Find("conda", variables) is { } path ? FileCalls.RealPath(path) : null;
        return name.Contains('/') ? name
            : name == "base" ? PrefixOf(conda ?? "/")
            : new[] { PrefixOf(conda ?? "/"), Path.Combine(Home, ".conda") }
                .Select(folder => Path.Combine(folder, "envs", name))
                .FirstOrDefault(Directory.Exists);
    }

    // What is named by a relative path came as an input, and is known by its content.
    private static string? Find(string program, Dictionary<string, string> variables) =>
        program.Length == 0 || (program.Contains('/') && !Path.IsPathRooted(program)) ? null
            : ProgramFinder.Find(new ProcessSpec
            {
                FileName = program,
                WorkingDirectory = "/",
                Environment = variables,
            });

    // Installers add and remove something in these folders, whatever they do to a package.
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

    private static string FactsOf(string path) =>
        FileCalls.FactsOf(path, follow: true) is { } facts ? $"{path} {facts.SizeBytes} {facts.WrittenNanos}" : path;
}
