namespace Swarm.Agent.Programs;

/// <summary>
/// How the built-in plugins use a workspace, for code that copies one. A worker loads no plugin, and may be of another
/// release than its agent, so both derive this from the activity.
/// </summary>
internal static class PluginTraits
{
    /// <summary>Whether the plugin adds files after staging, before its first program.</summary>
    internal static bool AddsFiles(ActivitySpec spec) => spec.Plugin is "function" or "map";

    /// <summary>Whether its programs reach each other over the network.</summary>
    internal static bool ProgramsTalk(ActivitySpec spec) => spec.Plugin == "dask";

    /// <summary>Whether it starts no program, and at most renames its inputs.</summary>
    internal static bool StartsNoProgram(ActivitySpec spec) => spec.Plugin is "transfer" or "noop";

    /// <summary>
    /// Whether running an activity again cannot replace its outputs: it starts at most once, or it is a transfer, whose
    /// source its user may then delete.
    /// </summary>
    internal static bool IsIrreplaceable(ActivitySpec spec) => spec.StartsOnce || spec.Plugin == "transfer";

    /// <summary>Whether it keeps a journal of finished elements, whose files the next attempt takes over.</summary>
    internal static bool ResumesElements(ActivitySpec spec) => spec.Plugin == "map";
}
