using Swarm.Plugins.Batch;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Says what to do about an allocation that has failed.</summary>
internal static class GroupRemedies
{
    // The words by which batch systems name a limit, in order of precedence.
    private static readonly (string Word, string Flag, string Key)[] s_settings =
    [
        ("option", "--with", "with"), ("node name", "--exclude", "exclude"),
        ("TimeLimit", "--walltime", "walltime"), ("time limit", "--walltime", "walltime"),
        ("Wall", "--walltime", "walltime"), ("NodeLimit", "--nodes", "nodes"), ("Node count", "--nodes", "nodes"),
        ("Mem", "--memory", "memoryMib"), ("gres", "--gpus", "gpus"), ("CPU", "--cores", "cores"),
        ("processors", "--cores", "cores"), ("account", "--with account=NAME", "with"),
        ("invalid partition", "--with partition=NAME", "with"), ("qos", "--with qos=NAME", "with"),
    ];

    /// <summary>Whether Slurm's reason for a queued job is a closed partition, a hold or a spent budget.</summary>
    internal static bool NeedsAdministrator(string reason) =>
        reason is "PartitionDown" or "PartitionInactive" or "JobHeldAdmin" or "AssocGrpCPUMinutesLimit"
            or "QOSGrpCPUMinutesLimit" or "AssocGrpBillingMinutes" or "QOSGrpBillingMinutes";

    /// <summary>Whether Slurm's reason for a queued job may end with another job of the same user.</summary>
    internal static bool WaitsForRoom(string reason) => reason == "Resources" || (!NeedsAdministrator(reason)
        && BatchText.ContainsAny(reason, "PerUser", "PerAccount", "Grp", "MaxJobs", "MaxSubmit"));

    /// <summary>The flag or the key that a batch system's reason is about.</summary>
    internal static string SettingIn(string reason, bool isFlag) =>
        s_settings.Where(one => reason.Contains(one.Word, StringComparison.OrdinalIgnoreCase))
            .Select(one => isFlag ? one.Flag : $"'{one.Key}'").FirstOrDefault("its wall time, size or options");

    /// <summary>A refusal with the way to change its group.</summary>
    internal static string ForRefusal(string reason, string group, bool isConfigured) =>
        $"{reason}; correct {SettingIn(reason, !isConfigured)} " + (isConfigured
            ? "in the agent's configuration, and run 'swarm agent restart'" : $"with 'swarm worker set {group}'");

    /// <summary>The remedy for nodes that do not reach an address.</summary>
    internal static string ForAddress(string address) => HostPort.Read(address) is { IsLocal: true }
        ? "other hosts cannot reach a loopback address: start the agent with 'swarm init', or set its 'listen'"
        : "let the nodes reach that port, or set the agent's 'advertise' to an address that they reach";
}
