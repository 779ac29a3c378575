using System.Text.Json;
using Swarm.Cli.Pegasus.Runs;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary>Answers the <c>condor_q</c> query with which Pegasus' API lists a workflow's jobs.</summary>
/// <remarks>It is the only program that the API's <c>wait()</c> starts, so it also replaces a lost monitor.</remarks>
internal static class QueueTool
{
    internal const string Program = "condor_q";

    private const int Running = 2;

    internal static Tool Tool => new("queue", "CONSTRAINT", "", RunAsync);

    private static async Task RunAsync(ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        if (given.Operand?.Split('"') is not [_, { } text, _] || !Guid.TryParse(text, out Guid id)
            || new RunRegistry(context).Find(id) is not { } folder
            || await new RunControl(folder, context).RefreshAsync(cancellationToken)
                is not { Phase: RunPhase.Running } state)
        {
            return;
        }

        await context.Terminal.Output.WriteLineAsync(JsonSerializer.Serialize(
            state.Running.Prepend(new(state.Name, "local", state.Started)).Select(
                (job, index) => new Dictionary<string, object>
                {
                    ["ClusterId"] = index,
                    ["JobStatus"] = Running,
                    ["EnteredCurrentStatus"] = job.Since.ToUnixTimeSeconds(),
                    ["Iwd"] = folder.Path,
                    ["UserLog"] = folder.In(state.Name + ".log"),
                    ["pegasus_root_wf_uuid"] = id,
                    ["pegasus_wf_uuid"] = id,
                    ["pegasus_wf_name"] = state.Name,
                    ["pegasus_wf_xformation"] = index == 0 ? "pegasus::dagman" : job.Name,
                    ["pegasus_wf_dag_job_id"] = job.Name,
                    ["pegasus_site"] = job.Agent,
                }),
            SubmitFolder.Json), cancellationToken);
    }
}
