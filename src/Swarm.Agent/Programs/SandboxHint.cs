namespace Swarm.Agent.Programs;

/// <summary>Names the usual cause when bubblewrap gets a user namespace, but no rights in it.</summary>
internal static class SandboxHint
{
    private static readonly string[] s_signs =
        ["bwrap: loopback: Failed RTM_NEWADDR", "bwrap: setting up uid map: Permission denied"];

    /// <summary>The cause and its remedy; null if the output, which may be another host's, does not show it.</summary>
    internal static string? For(string output) => !s_signs.Any(sign => output.Contains(sign, StringComparison.Ordinal))
        ? null
        : "AppArmor denies sandboxes where kernel.apparmor_restrict_unprivileged_userns is 1, as on Ubuntu 24.04; "
            + "have root load the profile bwrap-userns-restrict from the package apparmor-profiles";
}
