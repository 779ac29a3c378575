using Swarm.Cli.Pegasus.Runs;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Sdk;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-config</c>: tells scripts the folders of the installation.</summary>
internal static class ConfigTool
{
    private static readonly string[] s_folders =
        ["bin", "conf", "java", "python", "python-externals", "share", "schema"];

    internal static Tool Tool => new(
        "config",
        "",
        string.Join(' ', s_folders) + " classpath r sh-dump python-dump python-hash noeoln version,V",
        (given, context, token) => context.Terminal.Output.WriteAsync(
            Answer(given, context.Variable) + (given.Has("noeoln") ? "" : "\n"), token));

    /// <summary>The folders that it names below an installation.</summary>
    internal static IEnumerable<string> FoldersIn(string home) =>
        s_folders.Select(folder => PathOf(folder, name => name == "PEGASUS_HOME" ? home : null));

    private static string Answer(ToolArguments given, Func<string, string?> variable)
    {
        if (given.Has("sh-dump"))
        {
            // The semicolons serve scripts that evaluate the text without quotes, as one line.
            return string.Join(
                '\n', s_folders.Select(one => $"export {VariableOf(one)}={ShellWords.Quote(PathOf(one, variable))};"));
        }

        if (given.Has("python-dump") || given.Has("python-hash"))
        {
            return string.Join('\n', s_folders.Select(
                one => $"{VariableOf(one).ToLowerInvariant()} = {SubmitFolder.Quote(PathOf(one, variable))}"));
        }

        return given.Has("version") ? Braindump.PegasusVersion
            : Array.Find(s_folders, given.Has) is { } folder ? PathOf(folder, variable)
            : given.Has("classpath") ? variable("CLASSPATH") ?? ""
            : given.Has("r") ? ""
            : throw new FormatException("Name what to print, such as --bin or --python. --help lists the options.");
    }

    private static string VariableOf(string folder) => $"PEGASUS_{folder.Replace('-', '_').ToUpperInvariant()}_DIR";

    private static string PathOf(string folder, Func<string, string?> variable)
    {
        // Scripts replace PYTHONPATH by the answer, which must not hide an API that Python finds only there.
        bool isPython = folder.StartsWith("python", StringComparison.Ordinal);
        string? api = !isPython ? null : variable("PYTHONPATH")?.Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(Path.GetFullPath).FirstOrDefault(path => Directory.Exists(Path.Combine(path, "Pegasus", "api")));
        return api ?? PlannerVariables.Read(VariableOf(isPython ? "python" : folder), variable, new PegasusOptions())!;
    }
}
