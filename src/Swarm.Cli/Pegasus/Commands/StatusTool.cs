using System.Globalization;
using System.Text.Json;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Model;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-status</c>: the progress of one workflow, or of all that are running.</summary>
internal static class StatusTool
{
    internal static Tool Tool =>
        new("status", "[DIR]", "long,l jsonrv,j watch,w? noqueue,Q legend,L dirs,D debug,d verbose,v", RunAsync);

    private static async Task RunAsync(ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        if (!ushort.TryParse(given.Value("watch") ?? "60", out ushort seconds) || seconds == 0)
        {
            throw new FormatException("--watch takes a number of seconds, such as 30.");
        }

        SubmitFolder[] folders = given.Operand is not null || given.Has("jsonrv") || SubmitFolder.At(".").IsPlanned
            ? [SubmitFolder.Open(given.Operand)] : [.. new RunRegistry(context).All];
        if (folders.Length == 0)
        {
            await context.Terminal.Output.WriteLineAsync("No workflow is running.", cancellationToken);
        }

        while (await ShowAsync(folders, given, context, cancellationToken) && given.Has("watch"))
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), context.Time, cancellationToken);
        }
    }

    // Returns whether any workflow is running.
    private static async Task<bool> ShowAsync(
        SubmitFolder[] folders, ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        bool isRunning = false;
        foreach (SubmitFolder folder in folders)
        {
            RunState state = await new RunControl(folder, context).RefreshAsync(cancellationToken);
            isRunning |= state.Phase == RunPhase.Running;
            await context.Terminal.Output.WriteLineAsync(given.Has("jsonrv")
                ? JsonOf(state) : string.Join('\n', LinesOf(folder, state, given, context.Time.GetUtcNow())),
                cancellationToken);
            context.Terminal.Warn(state.Warnings);
        }

        return isRunning;
    }

    private static Dictionary<string, object> Columns(JobCounts jobs) => new()
    {
        ["unready"] = jobs.Unready,
        ["ready"] = jobs.Ready,
        ["pre"] = 0,
        ["queued"] = jobs.Queued,
        ["post"] = 0,
        ["succeeded"] = jobs.Succeeded,
        ["failed"] = jobs.Failed,
    };

    private static string JsonOf(RunState state)
    {
        Dictionary<string, object> totals =
            new(Columns(state.Jobs)) { ["percent_done"] = state.Jobs.PercentDone, ["total"] = state.Jobs.Total };
        Dictionary<string, object> root = new(totals) { ["dagname"] = state.Name + ".dag", ["state"] = state.Phase };
        return JsonSerializer.Serialize(new { totals, dags = new { root } }, SubmitFolder.Json);
    }

    private static IEnumerable<string> LinesOf(
        SubmitFolder folder, RunState state, ToolArguments given, DateTimeOffset now)
    {
        if (state.Phase == RunPhase.Running && !given.Has("noqueue"))
        {
            yield return "STAT  IN_STATE  JOB";
            foreach (RunState.RunningJob job in state.Running.Prepend(new(state.Name, folder.Path, state.Started)))
            {
                TimeSpan time = now - job.Since;
                yield return
                    $@"Run   {(int)time.TotalHours:00}:{time:mm\:ss}  {Printable.Of(job.Name, 200)} ({job.Agent})";
            }

            yield return "";
        }

        if (given.Has("legend"))
        {
            yield return "UNREADY: waits for other jobs  READY: waits for an agent  QUEUED, IN_Q: on an agent";
        }

        string counts = string.Join(' ', Columns(state.Jobs).Values.Select(count => $"{count,7}"))
            + string.Create(CultureInfo.InvariantCulture, $" {state.Jobs.PercentDone,6:0.0#}");

        // The API of Pegasus 5.0 finds the root workflow by the asterisk.
        yield return given.Has("long")
            ? "UNREADY   READY     PRE    IN_Q    POST    DONE    FAIL  %DONE STATE   DAGNAME\n"
                + $"{counts} {state.Phase} *{state.Name}.dag"
            : $"UNREADY   READY     PRE  QUEUED    POST SUCCESS FAILURE  %DONE\n{counts}";
        yield return $"Summary: 1 DAG total ({state.Phase}:1)";
    }
}
