namespace Swarm.Cli.Agent;

/// <summary>
/// An agent's state folder, which must be private, writable, on a local disk and used by one agent at a time.
/// </summary>
internal static class StateFolder
{
    private static readonly string[] s_networkFormats =
    [
        "nfs", "nfs4", "cifs", "smb", "smb2", "smb3", "fuse.sshfs", "lustre", "gpfs", "afs", "ceph", "glusterfs", "9p",
        "beegfs",
    ];

    /// <summary>Creates and checks the folder.</summary>
    /// <exception cref="HostConfigurationException">It cannot be used; the message names the remedy.</exception>
    internal static void Prepare(string folder)
    {
        try
        {
            OwnerOnly.CreateFolder(folder);
            string probe = Path.Combine(folder, $".probe-{Environment.ProcessId}");
            File.WriteAllBytes(probe, [1]);
            File.Delete(probe);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"The state folder '{folder}' cannot be written: {refused.Message} "
                + "Choose another with --state DIR.",
                refused);
        }

        if (NetworkFormatOf(folder) is { } format)
        {
            throw new HostConfigurationException(
                $"The state folder '{folder}' is on a network file system ({format}), which does not guarantee locking "
                + "or durable writes. Choose a folder on a local disk with --state DIR.");
        }
    }

    /// <summary>Locks the folder until the result is disposed.</summary>
    /// <exception cref="HostConfigurationException">Another process holds the lock.</exception>
    internal static FileStream Lock(string folder, string name)
    {
        try
        {
            return new FileStream(
                Path.Combine(folder, "agent.lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException taken)
        {
            string process = PidFile.Read(folder) is { } pid && pid.IsAlive() ? $" as process {pid.ProcessId}" : "";
            throw new HostConfigurationException(
                $"Agent '{name}' is already running{process}. Check it with 'swarm agent status {name}', stop it with "
                + $"'swarm agent stop {name}', or give this one another --name.",
                taken);
        }
    }

    /// <summary>The network file system a folder is on; null when it is on none.</summary>
    internal static string? NetworkFormatOf(string folder) =>
        FormatOf(folder) is var format && s_networkFormats.Contains(format, StringComparer.OrdinalIgnoreCase)
            ? format : null;

    /// <summary>The kind of file system a folder is on.</summary>
    internal static string FormatOf(string folder)
    {
        try
        {
            return new DriveInfo(folder).DriveFormat;
        }
        catch (Exception unknown) when (unknown is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return "unknown";
        }
    }
}
