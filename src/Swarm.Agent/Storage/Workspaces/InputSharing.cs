namespace Swarm.Agent.Storage.Workspaces;

/// <summary>How the read-only inputs of an attempt may be shared instead of copied.</summary>
/// <param name="MayLink">Whether a symbolic link to a file of this host works for its programs.</param>
/// <param name="MayMount">Whether all of its programs start with the workspace's read-only mounts.</param>
internal readonly record struct InputSharing(bool MayLink, bool MayMount)
{
    /// <summary>Whether no program runs in this workspace, so that it may hold links to the store itself.</summary>
    internal bool HasNoPrograms { get; init; }
}
