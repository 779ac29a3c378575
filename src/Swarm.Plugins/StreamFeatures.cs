namespace Swarm.Plugins;

/// <summary>The settings for standard streams that a plugin applies to an activity's program.</summary>
[Flags]
public enum StreamFeatures
{
    /// <summary>None: the agent refuses an activity that uses one.</summary>
    None = 0,

    /// <summary>A file for standard input.</summary>
    Input = 1,

    /// <summary>Files for standard output and standard error.</summary>
    OutputFiles = 2,

    /// <summary>Patterns that fail the activity when a line of its output matches.</summary>
    FailurePatterns = 4,

    /// <summary>All of them.</summary>
    All = Input | OutputFiles | FailurePatterns,
}
