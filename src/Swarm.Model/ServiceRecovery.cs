namespace Swarm.Model;

/// <summary>What happens when the process of a service is lost.</summary>
internal enum ServiceRecovery
{
    /// <summary>Its further calls fail.</summary>
    None = 0,

    /// <summary>It starts again.</summary>
    Restart = 1,

    /// <summary>It starts again, and repeats the calls that have changed it.</summary>
    Replay = 2,
}
