using System.Runtime.CompilerServices;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

// An activity's place in a pipeline: its step, the sequences that it reads, and its results.
public sealed partial class Activity
{
    /// <summary>
    /// Names the step of the pipeline that it belongs to. Progress, statistics, predictions, profiles and filters group
    /// activities by their step.
    /// </summary>
    public Activity InStep(string step)
    {
        Unsent.Step = step;
        return this;
    }

    /// <summary>Declares an output if it is not declared yet, and saves it in the results tree.</summary>
    /// <param name="output">A file or folder as for <c>Writes</c>, or a path below a declared folder.</param>
    /// <param name="path">
    /// Its path in the results folder, or with a final '/' the folder that gets it. By default it is the output's path.
    /// </param>
    public Activity Saves(string output, string? path = null)
    {
        Unsent.Saved = [.. Unsent.Saved, new SavedDraft(output, path)];
        return this;
    }

    /// <summary>Saves all its outputs in a folder of the results tree, whether or not others read them.</summary>
    /// <param name="folder">A path in the results folder; empty for that folder itself.</param>
    public Activity SavesIn(string folder)
    {
        Unsent.Saved = [.. Unsent.Saved, new SavedDraft(null, folder)];
        return this;
    }

    // The low priority keeps the meaning of a call with a collection expression.

    /// <summary>Declares a sequence of inputs.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Reads(IEnumerable<Input> inputs) => Reads([.. inputs]);

    /// <summary>Declares a sequence of outputs as inputs.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Reads(IEnumerable<Output> outputs) => Reads([.. outputs]);

    /// <summary>Declares a sequence of data references as inputs.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Reads(IEnumerable<string> references) => Reads([.. references]);

    /// <summary>Declares a sequence of the user's files as inputs.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Reads(IEnumerable<UserFile> files) => Reads([.. files]);

    /// <summary>Declares all outputs of a sequence of activities as inputs.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Reads(IEnumerable<Activity> activities) => Reads(activities.Select(activity => activity.Output));
}
