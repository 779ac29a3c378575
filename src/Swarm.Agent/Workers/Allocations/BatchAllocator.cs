using System.Text.RegularExpressions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Workers.Pool;
using Swarm.Plugins;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Runs allocations as batch jobs, with one worker on each node.</summary>
/// <param name="swarm">The words that start this program.</param>
internal sealed partial class BatchAllocator(WorkerGroupOptions group, IPilotHost host, IReadOnlyList<string> swarm)
    : IAllocator
{
    /// <summary>The memory that a job asks for beyond what its worker lends.</summary>
    internal const int OverheadMib = 128;

    private const string Prefix = "swarm-workers-";
    private const int TrialListings = 3;

    private static readonly TimeSpan s_endLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_trialLimit = TimeSpan.FromSeconds(15);

    /// <summary>The environment variables that the job sets for its workers.</summary>
    internal IEnumerable<KeyValuePair<string, string>> Variables { get; init; } = [];

    /// <summary>What the batch system's plugin objects to in the group's settings.</summary>
    internal IReadOnlyList<string> Problems => host.CheckPilot(new PilotOrder(Prefix, "/", Needs));

    public bool HasBlockedJobs { get; private set; }

    private ActivitySpec Needs => BatchOrders.NeedsOf(
        "workers",
        group.By!,
        new Resources(
            group.Nodes * group.Cores * 1000,
            group.MemoryMib == 0 ? 0 : (group.Nodes * (group.MemoryMib + OverheadMib)) << 20,
            group.Nodes * group.Gpus),
        group.Walltime,
        group.With.Append($"nodes={group.Nodes}"));

    // Whatever the site's defaults are, the end of one worker or node must not end the others.
    private IReadOnlyList<string> Launcher => group.Launcher.Count > 0 || group.Nodes == 1 ? group.Launcher :
    [
        "srun", "--ntasks-per-node=1", $"--cpus-per-task={group.Cores}", "--export=ALL", "--no-kill",
        "--kill-on-bad-exit=0", "--wait=0",
    ];

    public async Task<string> StartAsync(
        string name, string tokenFile, string[] excluded, Action<string> onWaiting,
        CancellationToken cancellationToken)
    {
        string script = Path.ChangeExtension(tokenFile, ".sh");
        string[] words =
        [
            .. Launcher, .. swarm, "worker", "start", "--token-file", tokenFile, "--cores", $"{group.Cores}",
            "--memory-mib", $"{group.MemoryMib}", "--gpus", $"{group.Gpus}",
            "--walltime", $"{(long)group.Walltime.TotalSeconds}s",
        ];
        string runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT") is { Length: > 0 } root
            ? $"export DOTNET_ROOT={JobEnclosure.Quote(root)}\n" : "";

        // A killed .NET process would leave its debugger pipes in the node's /tmp.
        runtime += "export DOTNET_EnableDiagnostics=0\n";
        string exports = string.Concat(Variables.Select(one => $"export {one.Key}={JobEnclosure.Quote(one.Value)}\n"));
        PilotOrder order = Write(name, script, excluded, $"{runtime}{exports}exec {JobEnclosure.Quote(words)}");
        return await host.SubmitPilotAsync(order, onWaiting, cancellationToken);
    }

    /// <summary>Submits a job of the group's shape that does nothing, and cancels it again.</summary>
    /// <returns>Why it cannot be checked now; null if the batch system has accepted it.</returns>
    /// <exception cref="SwarmException">The batch system refuses it, or will never start it.</exception>
    internal async Task<string?> TryOutAsync(string folder, TimeProvider time, CancellationToken cancellationToken)
    {
        (string name, string delay, string? id) = ($"trial-{Guid.NewGuid():N}", "it does not answer in time", null);
        using CancellationTokenSource limit = new(s_trialLimit, time);
        await using CancellationTokenRegistration canceled = cancellationToken.Register(limit.Cancel);
        try
        {
            id = await host.SubmitPilotAsync(
                Write(name, Path.Combine(folder, "trial.sh"), [], "exit 0"), why => delay = why, limit.Token);

            // A scheduler may need a moment to give its reason.
            PilotJob? job = null;
            for (int i = 0; i < TrialListings && (i == 0 || job is { HasBegun: false, Note: "" }); i++)
            {
                job = (await ListAsync(limit.Token))?.GetValueOrDefault(name);
            }

            return job?.Obstacle is { } never ? throw new SwarmException(ErrorCode.PluginRefused, never) : null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return delay;
        }
        finally
        {
            if (id is not null)
            {
                await host.EndPilotsAsync([id], s_endLimit);
            }
        }
    }

    public void SetKeepsIdle(bool keepsIdle) => host.SetBlocking(group.Name, keepsIdle && HasBlockedJobs);

    public async Task<IReadOnlyDictionary<string, PilotJob>?> ListAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<PilotJob>? jobs = await host.PilotsAsync("", cancellationToken);
        HasBlockedJobs =
            jobs?.Any(job => !job.HasBegun && !IsAllocation(job) && GroupRemedies.WaitsForRoom(job.Note)) == true;
        return jobs?.Where(IsAllocation).DistinctBy(job => job.Name).ToDictionary(job => job.Name[Prefix.Length..]);

        static bool IsAllocation(PilotJob job) => job.Name.StartsWith(Prefix, StringComparison.Ordinal);
    }

    public async Task StopAsync(WorkerGrant allocation, CancellationToken cancellationToken)
    {
        string? job = allocation.Job.Length > 0
            ? allocation.Job : (await ListAsync(cancellationToken))?.GetValueOrDefault(allocation.Id)?.Id;
        if (job is not null && !await host.EndPilotsAsync([job], s_endLimit))
        {
            throw new SwarmException(ErrorCode.PluginFailed, $"job {job} could not be canceled");
        }
    }

    private PilotOrder Write(string name, string script, string[] excluded, string commands)
    {
        string nodes = string.Join(',', excluded.Append(group.Exclude)).Trim(',');
        string exclusion = nodes.Length > 0 ? $" --exclude={nodes}" : "";
        BatchOrders.WriteScript(script, $"#!/bin/sh\n#SBATCH --no-kill{exclusion}\n{commands}\n");

        // A flag of the user's would replace that of the script.
        return new PilotOrder(Prefix + name, script, nodes.Length == 0 || group.By != "slurm" ? Needs : Needs with
        {
            Options = Needs.Options.ToDictionary(
                one => one.Key,
                one => ExcludeFlag().Replace(one.Value, flag => $"{flag}{nodes},")),
        });
    }

    [GeneratedRegex(@"(?<=^|\s)(--exclude(=|\s+)|-x\s*)")]
    private static partial Regex ExcludeFlag();
}
