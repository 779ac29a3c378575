namespace Swarm.Simulation.World;

/// <summary>One direction between two agents. Faults add and later subtract their effects, so they compose.</summary>
internal sealed class SimLink
{
    /// <summary>How many faults cut it.</summary>
    internal int Cuts { get; set; }

    /// <summary>How many faults keep its sender from dialing, which <see cref="SimRoutes"/> works around.</summary>
    internal int Blocks { get; set; }

    /// <summary>Its loss rate in permille, on top of the network's.</summary>
    internal int LossPermille { get; set; }

    /// <summary>Its extra latency.</summary>
    internal long ExtraMicros { get; set; }

    /// <summary>Its maximum random extra delay, on top of the network's.</summary>
    internal long JitterMicros { get; set; }

    /// <summary>How many messages were sent on it.</summary>
    internal long Sent { get; set; }

    /// <summary>How many of them were dropped.</summary>
    internal long Dropped { get; set; }

    /// <summary>Messages are held until this time, then delivered at once.</summary>
    internal long HeldUntil { get; set; }

    /// <summary>The faults of this link alone.</summary>
    internal FaultWindow Faults { get; } = new();

    /// <summary>Adds or removes a cut, and records it as a fault that justifies suspicion.</summary>
    internal void Cut(int cuts, long now)
    {
        Cuts += cuts;
        if (cuts > 0)
        {
            Faults.Begin(now);
        }
        else if (cuts < 0)
        {
            Faults.End(now);
        }
    }
}
