using Swarm.Agent.Configuration;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Converts the settings of a worker group to and from their message.</summary>
internal static class GroupCodec
{
    internal static V1.WorkerGroupSettings Write(WorkerGroupOptions group) => new()
    {
        Name = group.Name,
        By = group.By ?? "",
        Cores = group.Cores,
        MemoryMib = group.MemoryMib,
        Gpus = group.Gpus,
        Nodes = group.Nodes,
        Min = group.Min,
        Max = group.Max,
        WalltimeMicros = (long)group.Walltime.TotalMicroseconds,
        IdleMicros = (long)group.Idle.TotalMicroseconds,
        With = { group.With },
        Launcher = string.Join(' ', group.Launcher),
        Owner = group.Owner,
        Secrets = group.Secrets,
        KeptData = group.KeptData,
        Exclude = group.Exclude,
    };

    /// <summary>A group with the settings that a message has.</summary>
    internal static WorkerGroupOptions Apply(V1.WorkerGroupSettings wire, WorkerGroupOptions group) => group with
    {
        Name = wire.Name,
        By = wire.HasBy ? wire.By : group.By,
        Cores = wire.HasCores ? wire.Cores : group.Cores,
        MemoryMib = wire.HasMemoryMib ? wire.MemoryMib : group.MemoryMib,
        Gpus = wire.HasGpus ? wire.Gpus : group.Gpus,
        Nodes = wire.HasNodes ? wire.Nodes : group.Nodes,
        Min = wire.HasMin ? wire.Min : group.Min,
        Max = wire.HasMax ? wire.Max : group.Max,
        Walltime = wire.HasWalltimeMicros ? SpanOf(wire.WalltimeMicros) : group.Walltime,
        Idle = wire.HasIdleMicros ? SpanOf(wire.IdleMicros) : group.Idle,
        With =
        [
            .. group.With.ExceptBy(wire.With.Select(KeyOf), KeyOf)
                .Concat(wire.With.Where(option => option != $"{KeyOf(option)}=")).Order(StringComparer.Ordinal),
        ],
        Launcher = wire.HasLauncher ? wire.Launcher.Split(' ', StringSplitOptions.RemoveEmptyEntries) : group.Launcher,
        Owner = wire.HasOwner ? wire.Owner : group.Owner,
        Secrets = wire.HasSecrets ? wire.Secrets : group.Secrets,
        KeptData = wire.HasKeptData ? wire.KeptData : group.KeptData,
        Exclude = !wire.HasExclude ? group.Exclude
            : wire.Exclude.Length == 0 || group.Exclude.Length == 0 ? wire.Exclude
            : $",{group.Exclude},".Contains($",{wire.Exclude},", StringComparison.Ordinal) ? group.Exclude
            : $"{group.Exclude},{wire.Exclude}",
    };

    private static string KeyOf(string option) => option.Split('=')[0];

    private static TimeSpan SpanOf(long micros) => TimeSpan.FromMicroseconds(Math.Clamp(micros, 0, 1L << 56));
}
