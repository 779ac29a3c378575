namespace Swarm.Cli.Output;

/// <summary>The values of <c>--output</c>.</summary>
internal enum OutputForm
{
    /// <summary>Human-readable tables.</summary>
    Table = 0,

    /// <summary>One JSON document, or one object per line for a stream.</summary>
    Json = 1,

    /// <summary>Only ids.</summary>
    Quiet = 2,
}
