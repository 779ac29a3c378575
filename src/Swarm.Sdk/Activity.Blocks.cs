namespace Swarm.Sdk;

// The settings of a block that runs its body for each file or line.
public sealed partial class Activity
{
    /// <summary>
    /// Lets <see cref="Campaign.ForEachLine"/> or <c>ForEachFile</c> complete with the results of those items that
    /// succeeded. An activity that reads its whole output finds the others in the variable <c>SWARM_MISSING</c>.
    /// </summary>
    public Activity Survivors()
    {
        _draft.Items = _draft.Items with { GathersSurvivors = true };
        return this;
    }
}
