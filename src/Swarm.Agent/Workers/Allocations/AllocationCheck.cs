using Swarm.Agent.Configuration;
using Swarm.Agent.Workers.Pool;
using Swarm.Core.Local.Pilots;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Describes how the workers of an allocation fall short of what was asked for.</summary>
/// <param name="address">The address that they dial.</param>
internal sealed class AllocationCheck(Allocation one, WorkerGroupOptions group, WorkerPool pool, string address)
{
    /// <summary>The time that the workers of a running job have to connect.</summary>
    internal static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(30);

    private const string NoConnection = "No connection to";
    private const int TailBytes = 8192;

    private string _log = Path.Combine(pool.Fabric.Folders.Workers, $"{one.Name}.log");

    /// <summary>Whether its workers say that they cannot reach this agent, and are not just slow.</summary>
    internal bool IsCutOff => Said.Contains(NoConnection, StringComparison.Ordinal);

    /// <summary>Names a worker that the work which it was started for may not fit; null if there is none.</summary>
    internal string? Shortfall => pool.Sessions
        .Where(worker => worker.Grant.Id == one.Name && !worker.Grant.IsOutdatedBy(group))
        .Select(worker => worker.Shape.Resources).Where(size => !group.Shape.Resources.FitsIn(size))
        .Select(size => $"a worker has only {size.Cores} cores, {size.MemoryBytes >> 20} MiB and {size.Gpus} GPUs, "
            + "which is less than the group's settings say")
        .FirstOrDefault();

    private bool AwaitsAdoption => pool.Sessions.Where(worker => worker.Grant.Id == one.Name)
        .SelectMany(worker => pool.Runs.On(worker.Name)).Any(run => run.AwaitsAdoption);

    private string Said => field ??= ReadLog();

    /// <summary>Says that only some of its workers have connected, with the reason that its log has.</summary>
    internal string DescribeSilence(int workers = 0) =>
        $"{(workers == 0 ? "no worker" : $"only {workers} of the {group.Nodes} workers")} of allocation {one.Name} "
        + $"connected to {address}{(one.Stage != PilotStage.Queued && one.Note.Length > 0 ? $" from {one.Note}" : "")}"
        + (File.Exists(_log) ? $" (see {_log})" : "") + (Said.Length > 0 ? $": {Said}" : "")
        + (IsCutOff ? $"; {GroupRemedies.ForAddress(address)}"
            : group.IsBatch && !File.Exists(_log) ? "; the nodes must see the agent's 'fabric.root'" : "");

    /// <summary>Keeps its log as that of the group's last failure.</summary>
    internal void KeepLog()
    {
        if (File.Exists(_log))
        {
            string kept = Path.Combine(pool.Fabric.Folders.Workers, $"{group.Name}.failed.log");
            File.Move(_log, kept, overwrite: true);
            _log = kept;
        }
    }

    /// <summary>Counts the nodes of a running job that have never had a worker as idle, and notes them.</summary>
    internal void CountMissing(int workers, WorkerGrant grant)
    {
        one.MostWorkers = Math.Max(one.MostWorkers, workers);
        int missing = group.IsBatch && one.Stage != PilotStage.Queued && !one.IsGone && !one.IsAwaited
            && !grant.IsOutdatedBy(group) ? group.Nodes - one.MostWorkers : 0;
        if (missing > 0)
        {
            pool.Meter.CountUnlent(group.Name, missing * group.Cores, pool.Time.GetElapsedTime(one.CountedAt));
        }

        one.CountedAt = pool.Time.GetTimestamp();
        one.Shortage = missing > 0 && workers > 0 && pool.Time.GetUtcNow() - grant.Began > ConnectLimit
            ? one.Shortage ?? DescribeSilence(workers) : null;
    }

    /// <summary>Counts the time that its job ran without an agent, once it has returned or ended.</summary>
    internal void CountGap(int workers, WorkerGrant grant)
    {
        if (one.IsGapCounted || grant.Began is not { } began || (workers == 0 ? !one.IsGone : AwaitsAdoption))
        {
            return;
        }

        // The last line of the log says why the job has ended.
        (DateTimeOffset from, DateTimeOffset until) = pool.Meter.Gap;
        DateTimeOffset ended = workers > 0 ? until : File.GetLastWriteTimeUtc(_log);
        TimeSpan span = (ended < until ? ended : until) - (began > from ? began : from);
        one.IsGapCounted = true;
        if (span > TimeSpan.Zero)
        {
            pool.Meter.CountUnlent(group.Name, group.Nodes * group.Cores, span, one.Use.AdoptedMilliCores);
        }
    }

    private string ReadLog()
    {
        if (!File.Exists(_log))
        {
            return "";
        }

        using StreamReader file = new(File.Open(_log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        file.BaseStream.Position = Math.Max(0, file.BaseStream.Length - TailBytes);
        string[] lines = file.ReadToEnd().Trim().Split('\n');
        string line = Array.FindLast(lines, text => text.Contains(NoConnection, StringComparison.Ordinal)) ?? lines[^1];
        return Printable.Of(line.Split(". Trying for ")[0].TrimEnd('.'), 300);
    }
}
