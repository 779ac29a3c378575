using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Stages;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Services;

/// <summary>Repeats a completed call in a new process of its service. The log keeps the first result.</summary>
internal sealed class CallReplay(AttemptServices services, IExecutor executor, ServiceProcess service)
{
    /// <returns>A warning if the value is not the logged one; null also if the process has ended.</returns>
    /// <exception cref="SwarmException">The call fails this time, or an input is gone.</exception>
    internal async Task<string?> RunAsync(
        RunOrder past, OutputManifest? logged, ServiceLink link, CancellationToken token)
    {
        ActivitySpec spec = past.Spec;
        spec = spec with { Outputs = [.. spec.Outputs.OfType<DataRef.Relative>()] };
        AttemptScope scope = new(past with { Adjusted = spec, Reuse = null }, services, token);
        string name = $"its service cannot be rebuilt, because '{Printable.Of(spec.Name, 60)}'";
        try
        {
            await new InputStage(scope, services.Plugins.Find(spec.Plugin)!, executor, null).StageAsync(token);
            await using ServicePrograms programs = new(scope, service, link);
            string folder = scope.Workspace.WorkingDir;
            ProcessSpec call = new() { FileName = "", WorkingDirectory = folder, Environment = spec.Environment };
            ProcessResult result = await programs.RunAsync(call, token);
            if (result.ExitCode != 0 && !programs.IsLost)
            {
                string cause = result.ErrorTail.Split(FunctionCalls.Threw)[^1].Trim();
                throw new SwarmException(ErrorCode.ServiceLost, $"{name} fails this time: {Printable.Of(cause, 300)}");
            }

            return programs.IsLost || (logged?.Files ?? []).All(file => IsSame(file, folder)) ? null
                : $"its service was rebuilt, and '{Printable.Of(spec.Name, 60)}' gave another value than before, so "
                    + "the state may differ; seed the service's random numbers";
        }
        catch (StagingEndedException ended)
        {
            throw new SwarmException(ErrorCode.ServiceLost, $"{name} lacks one of its inputs", ended);
        }
        finally
        {
            await scope.Watch.EndAsync(isJobRunning: false);
            FolderRemoval.Remove(scope.Workspace.Root);
            scope.Release();
        }
    }

    // Other files, such as pickles and logs, differ although the state is the same.
    private static bool IsSame(OutputFile logged, string folder)
    {
        if (logged.Path != LoggedValues.File && !logged.Path.EndsWith(".npy", StringComparison.Ordinal))
        {
            return true;
        }

        string path = Path.Combine(folder, logged.Path);
        return File.Exists(path) && Digest.Of(File.ReadAllBytes(path)) == logged.Digest;
    }
}
