namespace Swarm.Plugins.Movers;

/// <summary>The transport by which rsync reaches the remote side.</summary>
internal interface IRsyncRoute
{
    /// <summary>The mover's name.</summary>
    string Name { get; }

    /// <summary>The URI scheme that uses this transport.</summary>
    string Scheme { get; }

    /// <summary>A one-line description.</summary>
    string Description { get; }

    /// <summary>The fixed overhead of starting a transfer.</summary>
    TimeSpan StartCost { get; }

    /// <summary>What is missing on this machine, with the remedy.</summary>
    IEnumerable<string> Missing();

    /// <summary>The options for reaching a host.</summary>
    IReadOnlyList<string> Options(RemoteHost host);

    /// <summary>Formats a location as an rsync argument.</summary>
    string Address(RemoteHost host);

    /// <summary>The source root and the per-name prefix for transferring a folder with <c>--files-from</c>.</summary>
    (string Root, string Prefix) Folder(RemoteHost host);
}
