namespace Swarm.Cli.Pegasus.Runs;

/// <summary>The state of a workflow, as Pegasus names it.</summary>
internal enum RunPhase
{
    Planned,
    Running,

    /// <summary>All jobs have succeeded, and all outputs are saved.</summary>
    Success,
    Failure,
}
