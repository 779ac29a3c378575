using System.CommandLine;
using Swarm.Cli.Agent;
using Swarm.Cli.Output;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Sdk;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>swarm pegasus setup</c>: writes launchers with the names of Pegasus' commands.</summary>
internal static class SetupCommand
{
    private const string Marker = "# Written by swarm pegasus setup.";
    private const int MaxLauncherBytes = 1 << 16;

    internal static Command Create(CommandBinder binder)
    {
        Argument<DirectoryInfo> folder =
            new("DIR") { Description = "The folder that stands for Pegasus' installation" };
        return binder.Bind(
            new Command("setup", "Write pegasus-plan, pegasus-run and the other commands into DIR/bin") { folder },
            parsed => Path.TrimEndingDirectorySeparator(parsed.GetRequiredValue(folder).FullName),
            (home, context, _) => Task.FromResult(Run(home, context)));
    }

    /// <summary>The first program of a name on the PATH; null for none.</summary>
    internal static string? FindOnPath(string name, CommandContext context) => (context.Variable("PATH") ?? "")
        .Split(':').Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    internal static bool IsLauncher(string file) =>
        new FileInfo(file) is { Exists: true, Length: < MaxLauncherBytes } && File.ReadLines(file).Contains(Marker);

    private static int Run(string home, CommandContext context)
    {
        string bin = Path.Combine(home, "bin");
        string swarm = $"exec {ShellWords.Join(Self(context))} pegasus exec --";
        Dictionary<string, string> scripts = ExecCommand.Tools.ToDictionary(
            tool => Path.Combine(bin, "pegasus-" + tool.Name),
            tool => $"export PEGASUS_HOME={ShellWords.Quote(home)} PEGASUS_BIN_DIR={ShellWords.Quote(bin)}\n"
                + $"{swarm} {tool.Name} \"$@\"");
        scripts[Path.Combine(bin, QueueTool.Program)] = $$"""
            # Answers the query of Pegasus' API, and leaves all others to HTCondor.
            case "$*" in
              '-constraint pegasus_root_wf_uuid == "'*'" -json') {{swarm}} {{QueueTool.Tool.Name}} "$2" ;;
            esac
            set -f
            IFS=:
            for folder in $PATH; do
              if [ -x "$folder/condor_q" ] && ! grep -qxF '{{Marker}}' "$folder/condor_q"; then
                exec "$folder/condor_q" "$@"
              fi
            done
            echo "condor_q: HTCondor is not installed. pegasus-status lists your workflows." >&2
            exit 127
            """;
        string mail = Path.Join(home, HookPlanner.MailProgram);
        scripts[mail] = MailHook.Script;
        if (scripts.Keys.FirstOrDefault(file => Path.Exists(file) && !IsLauncher(file)) is { } other)
        {
            throw new FormatException($"'{other}' is another program, and is not replaced. Name a new folder.");
        }

        foreach (string folder in ConfigTool.FoldersIn(home).Append(Path.GetDirectoryName(mail)!))
        {
            Directory.CreateDirectory(folder);
        }

        foreach ((string file, string script) in scripts)
        {
            File.WriteAllText(file, $"#!/bin/sh\n{Marker}\n{script}\n");
            File.SetUnixFileMode(
                file,
                File.GetUnixFileMode(file)
                | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
        }

        context.Output.Write(new Report().Field("bin", "commands", bin).WithQuiet(bin));
        context.Terminal.WriteMessage($"To use them: export PATH={ShellWords.Quote(bin)}:\"$PATH\"");
        return ExitCode.Done;
    }

    // A link on the PATH outlasts an upgrade, which the folder of this version may not.
    private static IReadOnlyList<string> Self(CommandContext context) =>
        FindOnPath("swarm", context) is { } link
        && File.ResolveLinkTarget(link, true)?.FullName == SelfExecutable.CommandPrefix()[0]
            ? [link] : AgentProgram.InstalledCommand();
}
