using Swarm.Agent.Configuration;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>The folders of the host that an activity mounts into its container.</summary>
internal static class HostMounts
{
    /// <summary>The mounts, as both runtimes describe them.</summary>
    internal static string[] Of(ActivitySpec spec) =>
        spec.Options.GetValueOrDefault(CommonOptions.Mounts, "").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Why no agent could mount them; null if one could.</summary>
    internal static string? GetRefusalReason(ActivitySpec spec) =>
        Of(spec) is not [_, ..] mounts ? null
        : !EnvironmentOptions.HasContainer(spec) ? $"it has no container; remove the option {CommonOptions.Mounts}"
        : Array.Find(mounts, one => one.Split(':') is not [['/', ..], ['/', ..], "ro" or "rw"] || one.Contains(','))
            is { } wrong
            ? $"its mount is '{Printable.Of(wrong)}'; write /SOURCE:/TARGET:ro or :rw, without a comma"
        : null;

    /// <summary>Why this agent does not mount them; null if it does.</summary>
    /// <remarks>An entry covers no subfolder, because a container could replace that by a link.</remarks>
    internal static string? GetRefusalReason(ActivitySpec spec, ExecutionOptions options) => GetRefusalReason(spec)
        ?? Of(spec).Select(mount => mount.Split(':')).Select(parts => parts[0] + (parts[2] == "rw" ? ":rw" : ""))
            .Where(needed => !options.ContainerMounts.Any(one => one == "*" || one == needed || one == needed + ":rw"))
            .Select(needed => "its container mounts a folder that this agent does not allow; add "
                + $"'{Printable.Of(needed, 300)}' to execution.containerMounts")
            .FirstOrDefault();
}
