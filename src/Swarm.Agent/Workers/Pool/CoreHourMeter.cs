using System.Text.Json;
using Swarm.Agent.Platform;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Counts each group's workers and cores, and sums their core-hours across restarts.</summary>
internal sealed class CoreHourMeter(string path, TimeProvider time)
{
    private readonly Dictionary<string, (V1.WorkerGroupStatus Sums, long At)> _groups = Load(path);
    private bool _isSaved = true;

    /// <summary>The time between the last count of the agent's previous process and the start of this one.</summary>
    internal (DateTimeOffset From, DateTimeOffset Until) Gap { get; } =
        (File.GetLastWriteTimeUtc(path), time.GetUtcNow());

    internal V1.WorkerGroupStatus Read(string group)
    {
        lock (_groups)
        {
            return Advance(group).Clone();
        }
    }

    /// <summary>Counts a worker that has come (1) or gone (-1).</summary>
    internal void CountWorker(string group, int change, int milliCores)
    {
        lock (_groups)
        {
            V1.WorkerGroupStatus sums = Advance(group);
            sums.Workers += change;
            sums.MilliCores += change * milliCores;
        }
    }

    /// <summary>Counts the cores that an attempt takes or, if negative, returns.</summary>
    internal void CountBusy(string group, int milliCores)
    {
        lock (_groups)
        {
            Advance(group).BusyMilliCores += milliCores;
        }
    }

    /// <summary>Counts time as lost that was counted as used.</summary>
    internal void CountLost(string group, int milliCores, TimeSpan lost)
    {
        lock (_groups)
        {
            Advance(group).LostCoreHours += Refund(group, milliCores, lost);
        }
    }

    /// <summary>Takes back time that was counted as used, and returns its core-hours.</summary>
    internal double Refund(string group, int milliCores, TimeSpan span)
    {
        lock (_groups)
        {
            V1.WorkerGroupStatus sums = Advance(group);
            double hours = Math.Min(sums.UsedCoreHours, span.TotalHours * milliCores / 1000);
            _isSaved = false;
            sums.UsedCoreHours -= hours;
            return hours;
        }
    }

    /// <summary>Counts the time of allocated cores that no worker lends.</summary>
    internal void CountUnlent(string group, int cores, TimeSpan span, int busyMilliCores = 0)
    {
        lock (_groups)
        {
            V1.WorkerGroupStatus sums = Advance(group);
            double busy = Math.Min(cores, busyMilliCores / 1000.0);
            sums.UsedCoreHours += span.TotalHours * busy;
            sums.IdleCoreHours += span.TotalHours * (cores - busy);
            _isSaved = false;
        }
    }

    internal void Save()
    {
        Dictionary<string, double[]> hours;
        lock (_groups)
        {
            hours = _groups.Keys.ToArray().Select(Advance).ToDictionary(
                sums => sums.Group, sums => new[] { sums.UsedCoreHours, sums.IdleCoreHours, sums.LostCoreHours });
            if (_isSaved)
            {
                return;
            }

            _isSaved = true;
        }

        try
        {
            DurableFile.Replace(path, JsonSerializer.Serialize(hours, WorkerPoolJson.Default.CoreHours));
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            _isSaved = false;
        }
    }

    private static Dictionary<string, (V1.WorkerGroupStatus, long)> Load(string path)
    {
        try
        {
            return !File.Exists(path) ? []
                : (JsonSerializer.Deserialize(File.ReadAllBytes(path), WorkerPoolJson.Default.CoreHours) ?? [])
                    .Where(one => one.Value is { Length: >= 3 }).ToDictionary(one => one.Key, one => (Sums(one), 0L));
        }
        catch (JsonException)
        {
            // Statistics must not keep the agent from starting.
            return [];
        }

        static V1.WorkerGroupStatus Sums(KeyValuePair<string, double[]> saved) => new()
        {
            Group = saved.Key,
            UsedCoreHours = saved.Value[0],
            IdleCoreHours = saved.Value[1],
            LostCoreHours = saved.Value[2],
        };
    }

    private V1.WorkerGroupStatus Advance(string group)
    {
        long now = time.GetTimestamp();
        (V1.WorkerGroupStatus sums, long at) = _groups.GetValueOrDefault(group, (new() { Group = group }, now));
        double hours = time.GetElapsedTime(at, now).TotalHours / 1000;
        sums.UsedCoreHours += hours * sums.BusyMilliCores;
        sums.IdleCoreHours += hours * Math.Max(0, sums.MilliCores - sums.BusyMilliCores);
        _isSaved &= sums.MilliCores + sums.BusyMilliCores == 0;
        _groups[group] = (sums, now);
        return sums;
    }
}
