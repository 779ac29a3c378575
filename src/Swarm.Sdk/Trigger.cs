using System.Globalization;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>
/// The scheduled time or the new files of a campaign that a trigger starts. Pass the files to
/// <see cref="Activity.Reads(Input[])"/>, or mention them in a command line, where they stand for their name in the
/// working directory.
/// </summary>
public static class Trigger
{
    /// <summary>
    /// The one new file, or the folder of a data set. It is staged as <c>input</c>, unless <see cref="Input.As"/> names
    /// it.
    /// </summary>
    public static Input File { get; } = new(TriggerInputs.One.ToString());

    /// <summary>
    /// A folder with the new files under their paths below the watched folder. It is staged as <c>incoming</c>, unless
    /// <see cref="Input.As"/> names it.
    /// </summary>
    public static Input Files { get; } = new(TriggerInputs.All.ToString());

    /// <summary>
    /// The time for which this campaign was scheduled, in UTC. A function can read it, and so can a program that awaits
    /// its steps. A script finds it in <c>SWARM_TRIGGER_TIME</c>.
    /// </summary>
    /// <exception cref="SwarmException">No schedule has started this code, or its step is repeatable.</exception>
    public static DateTimeOffset Time => DateTimeOffset.TryParse(
        Environment.GetEnvironmentVariable(TriggerInputs.TimeVariable),
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
        out DateTimeOffset scheduled) ? scheduled : TemplateClock.StandIn();
}
