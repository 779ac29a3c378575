namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The direction of a file's use.</summary>
internal enum LinkType
{
    Input,
    Output,
    InOut,
    Checkpoint,
}
