namespace Swarm.Model;

/// <summary>How a generator decides which activities it adds to its campaign.</summary>
public enum ExpansionKind
{
    /// <summary>Its input is a sub-campaign file, whose activities are added.</summary>
    SubCampaign = 0,

    /// <summary>Its body is added once for each file of its input.</summary>
    EachFile = 1,

    /// <summary>Its body is added once for each line of its input.</summary>
    EachLine = 2,

    /// <summary>Its body is added if its input says true.</summary>
    Condition = 3,

    /// <summary>Its body and the generator of the next round are added, unless its input says true.</summary>
    Loop = 4,
}
