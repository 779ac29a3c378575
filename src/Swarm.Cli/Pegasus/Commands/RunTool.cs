using System.Text.Json;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Sdk;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-run</c>: starts a planned workflow, or rescues a failed one.</summary>
internal static class RunTool
{
    internal static Tool Tool => new("run", "[DIR]", "json,j verbose,v grid nogrid", (given, context, token) =>
    {
        SubmitFolder folder = SubmitFolder.Open(given.Operand);
        return StartAsync(folder, folder.ReadPlan(), given.Has("json"), context, token);
    });

    /// <summary>Starts a workflow, and prints the lines from which scripts take its directory.</summary>
    internal static async Task StartAsync(
        SubmitFolder folder, StoredPlan plan, bool asJson, CommandContext context, CancellationToken cancellationToken)
    {
        await new RunControl(folder, context).StartAsync(plan, cancellationToken);
        RunState state = folder.ReadState();
        context.Terminal.WriteMessage(state switch
        {
            { Problem: { } problem } => $"The workflow has failed. {problem}",
            { Phase: RunPhase.Success } => "The workflow has succeeded, and nothing is left to run.",
            _ => $"Swarm runs it as campaign {state.Campaigns[^1]} on {state.Agent ?? "the local agent (--local)"}.",
        });
        if (SetupCommand.FindOnPath(QueueTool.Program, context) is { } other && !SetupCommand.IsLauncher(other))
        {
            context.Terminal.Warn(
                [$"'{other}' hides Swarm's condor_q, which wait() needs; put Swarm's commands first on PATH"]);
        }

        string path = ShellWords.Quote(folder.Path);
        await context.Terminal.Output.WriteLineAsync(asJson
            ? JsonSerializer.Serialize(plan.Braindump, SubmitFolder.Json)
            : $"To follow the workflow, or to stop it:\n\n  pegasus-status -l {path}\n"
                + $"  pegasus-remove {path}\n", cancellationToken);
    }
}
