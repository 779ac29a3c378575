namespace Swarm.Sdk;

// The settings of a block that runs its body for each file or line.
public sealed partial class Activity
{
    /// <summary>
    /// Lets <see cref="Campaign.ForEachLine"/>, <c>ForEachFile</c> or the map of a function complete with the results
    /// of those items that succeeded. An activity that reads its whole output finds the others in the variable
    /// <c>SWARM_MISSING</c>.
    /// </summary>
    public Activity Survivors()
    {
        if (Unsent.Call is { } call)
        {
            call.KeepSurvivors();
        }
        else
        {
            Unsent.Items = Unsent.Items with { GathersSurvivors = true };
        }

        return this;
    }

    /// <summary>
    /// Names the activities and result folders of <see cref="Campaign.ForEachLine"/> by the text of each line instead
    /// of its position, so that a resumed campaign reuses them when other lines come and go. The lines must be unique.
    /// </summary>
    /// <remarks>
    /// A key that is not a plain name, or has more than 40 characters, is shortened and gets eight digits of a digest.
    /// An empty or repeated key fails the block. An activity that uses the line's number still runs again when its line
    /// moves.
    /// </remarks>
    public Activity Keyed()
    {
        Unsent.Items = Unsent.Items with { KeyColumn = Expansion.WholeLine };
        return this;
    }

    /// <summary>The same as <see cref="Keyed"/> with the value of one column, which must be unique.</summary>
    /// <param name="column">Its position, from 0.</param>
    public Activity KeyedBy(int column)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(column);
        Unsent.Items = Unsent.Items with { KeyColumn = column };
        return this;
    }
}
