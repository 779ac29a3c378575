namespace Swarm.Model;

/// <summary>The state of the program that adds steps to a campaign while it runs.</summary>
public enum ProgramState
{
    /// <summary>The campaign was submitted whole.</summary>
    None = 0,

    /// <summary>The campaign is open, and its program may add steps.</summary>
    Running = 1,

    /// <summary>
    /// The campaign is open, but its program was interrupted. Running it again continues the campaign.
    /// </summary>
    Absent = 2,

    /// <summary>The program has ended. The steps that it added still run.</summary>
    Completed = 3,

    /// <summary>The program has failed, which cancels its unfinished steps.</summary>
    Failed = 4,

    /// <summary>The campaign was canceled while it was open.</summary>
    Canceled = 5,
}
