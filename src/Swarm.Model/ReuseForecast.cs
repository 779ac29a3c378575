namespace Swarm.Model;

/// <summary>What a resumed campaign would do with an activity.</summary>
public enum ReuseForecast
{
    /// <summary>There is no forecast, because the campaign resumes none.</summary>
    None = 0,

    /// <summary>Its earlier result is reused, if an agent confirms it.</summary>
    Reused = 1,

    /// <summary>It runs.</summary>
    Runs = 2,

    /// <summary>That depends on what an earlier activity gives.</summary>
    Depends = 3,
}
