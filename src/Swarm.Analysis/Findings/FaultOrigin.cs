namespace Swarm.Analysis.Findings;

/// <summary>Where the evidence places a fault.</summary>
public enum FaultOrigin
{
    Undetermined,

    /// <summary>In the activity's definition, program or inputs.</summary>
    Activity,

    /// <summary>In one agent or its host.</summary>
    Agent,

    /// <summary>In the swarm as a whole, or in a service that it uses.</summary>
    Swarm,
}
