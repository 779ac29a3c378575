namespace Swarm.Lab.Backends.Daemons;

/// <summary>The user's hosts, and how to log in to them.</summary>
internal sealed record Inventory(IReadOnlyList<InventoryHost> Hosts)
{
    /// <summary>The ssh configuration file; null for the user's.</summary>
    public string? SshConfig { get; init; }

    /// <summary>The private key; null for ssh's defaults.</summary>
    public string? Identity { get; init; }

    /// <summary>The file with the hosts' keys; null for ssh's defaults.</summary>
    public string? KnownHosts { get; init; }

    /// <summary>The path of <c>swarm</c> on the hosts; null to copy this program to them.</summary>
    public string? Program { get; init; }

    /// <summary>The folder below which the hosts keep temporary files; null for their default.</summary>
    public string? Folder { get; init; }

    /// <summary>Whether the sites' latencies are added to those of the real network.</summary>
    public bool EmulatesLatencies { get; init; }
}
