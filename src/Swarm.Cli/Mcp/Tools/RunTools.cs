using Swarm.Cli.Mcp.Processes;
using Swarm.Model;
using static Swarm.Cli.Mcp.Tools.ToolParameter;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>The tools that check, run and cancel campaigns.</summary>
internal static class RunTools
{
    private const string DryRun = "--dry-run";

    private static readonly ToolParameter s_file =
        Required("file", "The path of a C# campaign (.cs), a Pegasus workflow (.yml) or a WfFormat instance (.json)");

    private static readonly ToolParameter s_folder =
        Text("folder", "The working folder, in which relative paths start; by default the server's");

    private static readonly ToolParameter s_arguments =
        List("arguments", "C#: the program's own arguments, such as [\"--input\", \"samples.csv\"]");

    private static readonly ToolParameter s_timeout =
        Number("timeout_seconds", "The time limit for compiling, checking and uploading", 1, 3600).WithDefault(300);

    private static readonly ToolParameter s_campaign = Required("campaign", "Campaign id, id prefix or name");

    private static readonly ToolParameter[] s_forPrograms =
    [
        s_arguments,
        Text("params", "C#: a YAML or JSON file with the values of its parameters", "--params"),
        List("profiles", "C#: files with resources, placement and environments by step", "--profile"),
        List("until", "C#: stop after these steps", "--until"),
    ];

    private static readonly ToolParameter[] s_forPegasus =
    [
        Text("conf", "Pegasus: the properties file, which can name catalogs", "--conf"),
        List("input_dirs", "Pegasus: folders with input files", "--input-dir"),
        List("sites", "Pegasus: where each site's jobs run, as SITE=AGENT or SITE=tag:NAME", "--site"),
        List("execution_sites", "Pegasus: the sites that run jobs", "--sites"),
        Flag("as_pegasus", "Pegasus: plan as pegasus-plan does, with batch sites and sharedfs", "--as-pegasus"),
        Flag("force", "Pegasus: also run the jobs whose outputs have replicas", "--force"),
    ];

    private static readonly ToolParameter[] s_launch =
    [
        s_file, s_folder,
        Text("resume", "Reuse the unchanged results of this campaign; 'last' for the last of this name", "--resume"),
        .. s_forPrograms, .. s_forPegasus, s_timeout,
    ];

    internal static ToolDefinition[] Create(CommandRunner runner) =>
    [
        new("check_campaign", ToolEffect.RunsCode,
            "Checks a campaign, and shows its problems or its plan. No activity runs, but a C# file is compiled and "
            + "its program runs with the user's rights up to its first dispatch or await.",
            s_launch, async (given, token) => ToolReply.Of(await runner.RunAsync(Launch(DryRun, given), token))),
        new("run_campaign", ToolEffect.RunsCode,
            "Submits a campaign, whose programs run with the user's rights, and returns its id without waiting. A C# "
            + "program that awaits its steps goes on in the swarm. The campaign continues when this server has ended.",
            s_launch, async (given, token) => ToolReply.Of(await runner.RunAsync(Launch("--detach", given), token))),
        new("cancel_campaign", ToolEffect.Cancels,
            "Cancels a campaign, and stops its running activities.",
            [s_campaign, Text("reason", "The reason to record", "--reason")],
            async (given, token) => ToolReply.Of(await runner.RunAsync(
                new CommandCall("campaign", "cancel", given.Text(s_campaign)) { Options = given.Options }, token))),
    ];

    private static CommandCall Launch(string mode, ToolArguments given)
    {
        string folder = Path.GetFullPath(given.Text(s_folder), Environment.CurrentDirectory);
        if (!Directory.Exists(folder))
        {
            throw new FormatException($"There is no folder '{Printable.Of(folder, 300)}'. Correct 'folder'.");
        }

        bool isProgram = ProgramFile.Is(given.Text(s_file));
        if ((isProgram ? s_forPegasus : s_forPrograms).FirstOrDefault(given.Has) is { } misplaced)
        {
            throw new FormatException(
                $"'{misplaced.Name}' applies only to a {(isProgram ? "Pegasus workflow" : "C# file")}. Leave it out.");
        }

        // The command would print the program's help and succeed, with nothing checked or submitted.
        string[] arguments = given.List(s_arguments);
        if (arguments.Any(word => word is "--help" or "-h") && (mode != DryRun || arguments.Length > 1))
        {
            throw new FormatException(
                "To list a program's parameters, give check_campaign the only argument --help. To pass -h or --help "
                + "as a value, join it to its name: --name=-h.");
        }

        return new CommandCall("campaign", "run", arguments)
        {
            Options = [.. given.Options, mode],
            File = given.Text(s_file),
            Folder = folder,
            Timeout = TimeSpan.FromSeconds(given.Number(s_timeout)),
        };
    }
}
