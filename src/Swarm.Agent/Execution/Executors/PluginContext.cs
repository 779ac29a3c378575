using System.Text;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Programs;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Builds what a plugin sees of an attempt.</summary>
internal static class PluginContext
{
    internal static ActivityContext Of(
        AttemptScope attempt,
        IActivityPlugin plugin,
        StagedAttempt staged,
        IAttemptPrograms programs,
        ProgramKeys keys,
        RunProgress progress)
    {
        (RunOrder order, Workspace workspace) = (attempt.Order, staged.Workspace);
        int threads = plugin.ThreadsPerProgram(workspace.Order.Spec);
        ArgumentExpansion expansion = new(workspace, staged.Inputs.Locations);
        (Enclosure? enclosure, IReadOnlyDictionary<string, string> variables) = programs.EncloseExternal(
            attempt.Services.Variables.Of(workspace, threads, programs.GpuVariables, staged.Software.Variables));
        (string outputLog, string errorLog) = programs.LogsOf(workspace);
        return new ActivityContext
        {
            Id = order.Activity,
            Attempt = workspace.Order.Attempt,
            Spec = CommonOptions.Without(programs.SpecOf(order)),
            Arguments = [.. order.Spec.Arguments.Select(expansion.Expand)],
            Folder = workspace.Root,
            WorkingDirectory = workspace.WorkingDir,
            Inputs = staged.Inputs.Locations,
            InputsKey = staged.Inputs.Key,
            OutputPaths = [.. workspace.Outputs.Select(place => place.WorkPath)],
            Environment = variables,
            Enclosure = enclosure,
            StandardInputPath = programs.StandardInputPath,
            OutputLogPath = outputLog,
            ErrorLogPath = errorLog,
            MaxLogBytes = attempt.Services.Options.MaxLogBytes,
            HasOwnPath = staged.Software.Variables.Count > 0 || CampaignPaths.Of(order) is not null,
            DelegatedKey = order is { Spec.Delegated.Activity: var origin, Owner.Site: not null }
                ? $"@{Digest.Of(Encoding.UTF8.GetBytes($"{order.Owner.Name} {origin}")).ToString()[^32..]}" : null,
            Resumed = attempt.ResumedWorkspace is { } resumed ? (resumed.Order.Activity, resumed.Root) : null,
            MaxFailedElements = order.MaxFailedElements ?? int.MaxValue,
            Processes = keys,
            IsAdopted = order.IsAdopted && attempt.Handover.Inherited is null,
            Elapsed = attempt.Elapsed,
            GetSuspended = () => programs.Suspended,
            OnElementRecorded = keys.OnElementRecorded,
            CreateKeyPem = AttemptKey.CreatePem,
            HasNetwork = !programs.IsSandboxed,
            Time = attempt.Services.Time,
            Progress = progress,
            RememberAsync = (handle, _) =>
            {
                EarlierRun.Save(staged, handle);
                return ValueTask.CompletedTask;
            },
            TryLeaveRunning = attempt.Handover.TryDetach,
        };
    }
}
