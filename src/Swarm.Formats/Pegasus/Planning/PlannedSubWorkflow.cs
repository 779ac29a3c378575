using Swarm.Formats.Pegasus.Definitions;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>A sub-workflow that is part of the campaign.</summary>
/// <param name="Job">Its job.</param>
/// <param name="Outer">The workflow of that job.</param>
/// <param name="Inner">The sub-workflow; null if a job generates it.</param>
/// <param name="Activities">Its activities, or the join after which generated ones are named.</param>
internal sealed record PlannedSubWorkflow(
    Job Job, WorkflowScope Outer, WorkflowScope? Inner, IReadOnlyList<string> Activities);
