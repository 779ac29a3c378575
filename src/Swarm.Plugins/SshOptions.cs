namespace Swarm.Plugins;

/// <summary>How an agent logs in to other hosts over SSH. It never prompts for a password.</summary>
public sealed record SshOptions
{
    /// <summary>
    /// The private key, which must have no passphrase and no spaces in its path. Default: the keys and the ssh agent of
    /// the user who runs this agent. A dedicated key can be revoked separately, but is one more key to manage. With a
    /// key that is restricted to <c>rrsync</c>, transfers wait for each other unless that command has <c>-no-lock</c>
    /// or <c>-ro</c>.
    /// </summary>
    public string? KeyFile { get; init; }

    /// <summary>
    /// The file with the trusted host keys, with no spaces in its path. Default: the user's and the system's
    /// <c>known_hosts</c>. A host that is not listed is always refused.
    /// </summary>
    public string? KnownHostsFile { get; init; }

    /// <summary>
    /// The timeout for connecting to a host. Default 20 s. A shorter one gives up on a hung host sooner, but may give
    /// up on slow ones.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(20);
}
