using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution;

/// <summary>Runs a script as a real batch job below the data root, with the agent's launcher and variables.</summary>
/// <param name="options">The agent's settings, with its data root.</param>
/// <param name="note">Receives what the job is waiting for.</param>
/// <param name="time">The clock.</param>
public sealed class BatchTrial(AgentOptions options, Action<string> note, TimeProvider time)
{
    private static readonly TimeSpan s_walltime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_cancelTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(1);

    /// <summary>Submits the job and waits for its end. A job that is given up is canceled.</summary>
    /// <param name="plugin">A batch plugin that has not begun. It is disposed.</param>
    /// <param name="with">The job's options, such as its account.</param>
    /// <param name="script">Lines for <c>/bin/sh</c>.</param>
    /// <param name="cancellationToken">Gives the job up.</param>
    /// <returns>The job's id, and the lines that it printed; null lines if they did not reach the data root.</returns>
    /// <exception cref="SwarmException">The batch system is unavailable or refuses the job.</exception>
    public async Task<(string Id, string[]? Lines)> RunAsync(
        IActivityPlugin plugin,
        IReadOnlyDictionary<string, string> with,
        string script,
        CancellationToken cancellationToken)
    {
        AgentFolders root = new(options.Fabric.Root);
        return await root.InScratchAsync(async folder =>
        {
            using PidRegistry records = new(new AgentFolders(folder));
            using ProcessRunner runner = new(options.Execution with { MemoryLimits = MemoryLimits.Off }, records, time);
            plugin.Begin(new PluginSite
            {
                Agent = options.Id,
                Folder = folder,
                Environment = new RunEnvironment(options.Execution, options.Id).ForTools,
                Processes = runner,
                Time = time,
                PollInterval = options.Execution.BatchPollInterval ?? TimeSpan.Zero,
                BatchOmits = options.Execution.BatchOmits,
            });
            await using IAsyncDisposable? open = plugin as IAsyncDisposable;
            ActivitySpec needs = new()
            {
                Name = "doctor",
                Plugin = plugin.Name,
                Arguments = ["doctor"],
                TimeLimit = s_walltime,
                Options = with,
            };
            PilotOrder order = new($"swarm-doctor-{Path.GetFileName(folder)}", Write(folder, script), needs);
            PluginReport report = await plugin.ReportAsync(cancellationToken);
            if ((report.IsUsable ? ((IPilotHost)plugin).CheckPilot(order) : report.Findings) is [var problem, ..])
            {
                throw new SwarmException(ErrorCode.PluginRefused, problem);
            }

            string id = await RunJobAsync((IPilotHost)plugin, order, cancellationToken);
            TimeSpan wait = LateOutputs.LimitFor(options.Execution, root);
            return (id, await ReadAsync(Path.Combine(folder, "result"), wait, cancellationToken));
        });
    }

    private static string Write(string folder, string script)
    {
        string path = Path.Combine(folder, "job.sh");
        File.WriteAllText(
            path,
            $"#!/bin/sh\ncd {JobScript.Quote(folder)} && [ -r job.sh ] || exit 1\n{{\n{script}\n}} >draft\n"
            + "mv draft result\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }

    private async Task<string> RunJobAsync(IPilotHost host, PilotOrder order, CancellationToken cancellationToken)
    {
        string id = await host.SubmitPilotAsync(order, note, cancellationToken);
        try
        {
            while (await host.PilotsAsync(order.Name, cancellationToken) is var jobs and not [])
            {
                note(jobs is not [var job, ..] ? "the batch system is not responding"
                    : $"job {id} is {(job.HasBegun ? "running" : "queued")}"
                        + (job.Note.Length > 0 ? $" ({job.Note})" : ""));
                await Task.Delay(s_poll, time, cancellationToken);
            }

            return id;
        }
        catch (OperationCanceledException)
        {
            await host.EndPilotsAsync([id], s_cancelTimeout);
            throw;
        }
    }

    private async Task<string[]?> ReadAsync(string path, TimeSpan wait, CancellationToken cancellationToken)
    {
        for (long began = time.GetTimestamp(); !SharedFiles.Revalidate(path);)
        {
            if (time.GetElapsedTime(began) >= wait)
            {
                return null;
            }

            note("the job has ended; waiting for its file to appear");
            await Task.Delay(s_poll, time, cancellationToken);
        }

        return await File.ReadAllLinesAsync(path, cancellationToken);
    }
}
