using Swarm.Cli.Mcp.Processes;
using Swarm.Sdk;
using static Swarm.Cli.Mcp.Tools.ToolParameter;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>The tools that read the state of campaigns and agents.</summary>
internal static class QueryTools
{
    private static readonly ToolParameter s_campaign =
        Text("campaign", "Campaign id, id prefix, name, or 'last'").WithDefault("last");

    private static readonly ToolParameter s_activity = Required("activity", "The activity's name, or an index as @3");
    private static readonly ToolParameter s_below = Text("path", "Only the outputs of ACTIVITY or ACTIVITY/path");
    private static readonly ToolParameter s_wait =
        Number("wait_seconds", "How long to wait at most", 1, 300).WithDefault(30);

    internal static ToolDefinition[] Create(CommandRunner runner)
    {
        return
        [
            Query("list_agents", "Lists the agents that run activities, with their resources.", [],
                _ => new("agent", "list")),
            Query("list_campaigns", "Lists campaigns, newest first.",
                [Number("limit", "How many to list", 1, 100, "--limit").WithDefault(20)],
                _ => new("campaign", "list")),
            Query("show_campaign", "Shows a campaign's state and activities. Page through many with skip and limit.",
                [
                    s_campaign, Flag("failed", "Only activities that did not succeed", "--failed"),
                    Number("skip", "How many activities to skip", 0, int.MaxValue, "--skip"),
                    Number("limit", "How many activities to list", 1, 100, "--limit"),
                ],
                given => new("campaign", "show", given.Text(s_campaign))),
            new("follow_campaign", ToolEffect.Reads,
                "Waits until a campaign ends or wait_seconds have passed, and shows its state.",
                [s_campaign, s_wait], (given, token) => FollowAsync(runner, given, token)),
            Query("analyze_campaign", "Lists findings: why a campaign failed, stalls or is slow, and what to do next.",
                [s_campaign], given => new("campaign", "analyze", given.Text(s_campaign))),
            Query("show_activity", "Shows an activity's command, variables, inputs, outputs, attempts and error.",
                [s_campaign, s_activity],
                given => new("activity", "show", given.Text(s_campaign), given.Text(s_activity))),
            Query("read_logs", "Shows the last lines that a campaign's activities wrote to stdout and stderr.",
                [
                    s_campaign, Text("activity", "Only activities of this name (wildcards: * and ?)", "--name"),
                    Text("step", "Only activities of this step", "--step"),
                    Flag("failed", "Only failed activities", "--failed"),
                    Number("lines", "Lines from the end of each log; 0 for all", 0, 10_000, "--lines").WithDefault(50),
                ],
                given => new("campaign", "logs", given.Text(s_campaign))),
            Query("list_results", "Lists a campaign's output files and their sizes. 'swarm data get' downloads them.",
                [
                    s_campaign, s_below,
                    Flag("all", "Include outputs that other activities read", "--all").WithDefault(true),
                ],
                given => new("data", "ls", $"{given.Text(s_campaign)}/{given.Text(s_below)}".TrimEnd('/'))),
        ];

        ToolDefinition Query(
            string name, string description, ToolParameter[] parameters, Func<ToolArguments, CommandCall> call) =>
            new(name, ToolEffect.Reads, description, parameters, async (given, token) =>
                ToolReply.Of(await runner.RunAsync(call(given) with { Options = given.Options }, token)));
    }

    private static async Task<ToolReply> FollowAsync(
        CommandRunner runner, ToolArguments given, CancellationToken cancellationToken)
    {
        CommandCall show = new("campaign", "show", given.Text(s_campaign));
        CommandOutcome watched = await runner.RunAsync(
            show with { Verb = "watch", Timeout = TimeSpan.FromSeconds(given.Number(s_wait)) }, cancellationToken);
        if (watched.ExitCode is not null)
        {
            // With a summary, the call has succeeded whatever the campaign's outcome, and the events add nothing.
            return ToolReply.Of(watched.Output.Length > 0 ? new(ExitCode.Done, watched.Output, "") : watched);
        }

        ToolReply state = ToolReply.Of(await runner.RunAsync(show, cancellationToken));
        return state.IsError ? state
            : new ToolReply($"{state.Text}\n\nThe wait is over. If the campaign has not ended, call this tool again.");
    }
}
