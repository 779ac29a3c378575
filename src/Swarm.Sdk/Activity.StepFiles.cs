using System.Runtime.CompilerServices;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

// The outputs of a step that its command does not name. The low priority keeps the meaning of a call without a type.
public sealed partial class Activity
{
    /// <summary>Declares outputs whose names the program chooses itself: <c>.Writes(Result("plot.png"))</c>.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Writes(params StepFile[] files)
    {
        Array.ForEach(files, file => StepOutputs.Declare(this, file));
        return this;
    }

    /// <summary>Writes the program's standard output to an output or a result: <c>.Stdout(Out("n.txt"))</c>.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Stdout(StepFile file) => Writes(file).Stdout(file.Name);

    /// <summary>Writes the program's standard error to a file of the step: <c>.Stderr(Log("fit.log"))</c>.</summary>
    [OverloadResolutionPriority(-1)]
    public Activity Stderr(StepFile file) => Writes(file).Stderr(file.Name);
}
