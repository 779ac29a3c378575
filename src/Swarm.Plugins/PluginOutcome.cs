using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>How a plugin's run of an attempt ended.</summary>
/// <param name="Code"><see cref="ErrorCode.None"/> when it ended well.</param>
/// <param name="Message">Why it failed: a summary line, then the last lines of the program's output.</param>
public sealed record PluginOutcome(ErrorCode Code, string Message)
{
    /// <summary>It ended well.</summary>
    public static PluginOutcome Done { get; } = new(ErrorCode.None, "");

    /// <summary>
    /// What its programs used, of those that <see cref="ActivityContext.Processes"/> did not start: what that ran is
    /// known.
    /// </summary>
    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>Whether it ended well.</summary>
    public bool IsDone => Code == ErrorCode.None;
}
