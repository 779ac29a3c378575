namespace Swarm.Analysis.Statistics;

/// <summary>How an attempt ended.</summary>
public enum AttemptOutcome
{
    Open,
    Succeeded,
    Failed,

    /// <summary>It ended for a reason outside the activity, such as a lost agent, and used up no retry.</summary>
    Requeued,
    Canceled,

    /// <summary>It only checked whether an earlier result can be reused, with either answer.</summary>
    ReuseCheck,
}
