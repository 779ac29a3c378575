namespace Swarm.Simulation.Membership;

/// <summary>The fault that a membership run applies to some members.</summary>
public enum MembershipFault
{
    /// <summary>They die at once.</summary>
    Death,

    /// <summary>80 % of their outgoing messages are lost.</summary>
    PartialSendLoss,

    /// <summary>80 % of their incoming messages are lost.</summary>
    PartialReceiveLoss,

    /// <summary>All their outgoing messages are lost for 20 s, then delivered for 20 s, and so on.</summary>
    FlipFlop,

    /// <summary>All their outgoing messages are lost.</summary>
    SendLoss,

    /// <summary>All their incoming messages are lost.</summary>
    ReceiveLoss,
}
