using Swarm.Core.Membership;
using Swarm.Plugins;

namespace Swarm.Agent.Pilots;

/// <summary>How an agent grows: by pilots, which are further agents in jobs of its site's batch system.</summary>
public sealed record PilotOptions
{
    /// <summary>
    /// The plugin whose jobs they run in: <c>slurm</c>, <c>lsf</c>, <c>pbs</c>, <c>flux</c> or <c>htcondor</c>. Default
    /// none: it has no pilots.
    /// </summary>
    public string? By { get; init; }

    /// <summary>
    /// How many there are always. Default 0. They begin what comes at once, and hold their cores while nothing does.
    /// </summary>
    public int Min { get; init; }

    /// <summary>How many there are at most. Default 4.</summary>
    public int Max { get; init; } = 4;

    /// <summary>How many cores each has. Default 1.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>
    /// How much memory its activities may ask for together, in MiB. Default 1024. Its job asks for 256 more, for the
    /// pilot itself.
    /// </summary>
    public long MemoryMib { get; init; } = 1024;

    /// <summary>How many accelerators each has. Default none.</summary>
    public int Gpus { get; init; }

    /// <summary>
    /// How long its job may run. Default 1 h, at least 5 minutes; it takes nothing that would not end 2 minutes before.
    /// Longer runs longer activities; shorter begins sooner on a busy cluster.
    /// </summary>
    public TimeSpan Walltime { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// After how long without work one leaves that is not among the fewest. Default 2 minutes. Longer saves waiting in
    /// the queue again; shorter pays for less.
    /// </summary>
    public TimeSpan Idle { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Options of the plugin for its jobs, as <c>partition=gpu</c> and <c>account=lab42</c>. Default none.
    /// </summary>
    public IReadOnlyList<string> With { get; init; } = [];

    /// <summary>
    /// The plugins that they offer, as for the agent itself. Default: all built-in ones but batch systems.
    /// </summary>
    public IReadOnlyList<string> Plugins { get; init; } = [];

    /// <summary>
    /// The folder on their machines in which each makes one of its own. Default: what <c>TMPDIR</c> says there, else
    /// <c>/tmp</c>. It must be on a local disk.
    /// </summary>
    public string? Scratch { get; init; }

    /// <summary>How long one is in the swarm: the rest of its walltime is for handing over what it has.</summary>
    internal TimeSpan Lasts => Walltime - TimeSpan.FromMinutes(2);

    /// <summary>The names of the plugins that they are told to offer.</summary>
    internal IReadOnlyList<string> Offered => Plugins.Count > 0 ? Plugins
        : [.. BuiltInPlugins.All().Where(plugin => !plugin.WaitsElsewhere).Select(plugin => plugin.Name)];

    /// <summary>What one offers, as far as that is known before it is there; null when there are none.</summary>
    internal PilotOffer? Offer => By is not { Length: > 0 } ? null : new PilotOffer(
        Offered, new Resources(Cores * 1000, MemoryMib << 20, Gpus), (long)Lasts.TotalMicroseconds);
}
