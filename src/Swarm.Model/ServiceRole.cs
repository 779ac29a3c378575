namespace Swarm.Model;

/// <summary>What an activity is to a service.</summary>
internal enum ServiceRole
{
    /// <summary>Its process.</summary>
    Host = 0,

    /// <summary>A call that may change its state.</summary>
    Change = 1,

    /// <summary>A call that only reads.</summary>
    Read = 2,

    /// <summary>The mark after its last call.</summary>
    End = 3,
}
