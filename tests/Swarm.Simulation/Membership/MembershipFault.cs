namespace Swarm.Simulation.Membership;

/// <summary>The fault that a membership run applies to some members.</summary>
public enum MembershipFault
{
    /// <summary>They die at once.</summary>
    Death,

    /// <summary>80 % of their outgoing messages are lost.</summary>
    PoorVoice,

    /// <summary>80 % of their incoming messages are lost.</summary>
    PoorEars,

    /// <summary>All their outgoing messages are lost for 20 s, then delivered for 20 s, and so on.</summary>
    FlipFlop,

    /// <summary>All their outgoing messages are lost.</summary>
    NoVoice,

    /// <summary>All their incoming messages are lost.</summary>
    NoEars,
}
