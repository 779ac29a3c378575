namespace Swarm.Plugins.Movers;

/// <summary>Why a storage command failed.</summary>
internal enum StorageFault
{
    /// <summary>It succeeded.</summary>
    None,

    /// <summary>The cause is unknown, and another try may succeed.</summary>
    Unknown,

    /// <summary>The server has no such file.</summary>
    Missing,

    /// <summary>The server refuses the credentials or the request, or the client does not trust the server.</summary>
    Refused,

    /// <summary>The server does not answer.</summary>
    Down,

    /// <summary>The server is overloaded or full.</summary>
    Busy,
}
