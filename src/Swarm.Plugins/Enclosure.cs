namespace Swarm.Plugins;

/// <summary>
/// The sandbox or container that an activity requests, for a plugin that starts its programs elsewhere, such as in
/// batch jobs.
/// </summary>
/// <param name="Words">
/// The command prefix for each program. It works on any host that sees <see cref="ActivityContext.Folder"/>.
/// </param>
/// <param name="IsContainer">
/// Whether it is a container. The program is then not a child of the caller, which cannot measure its usage and must
/// give the wrapper time to stop it after SIGTERM.
/// </param>
public sealed record Enclosure(IReadOnlyList<string> Words, bool IsContainer)
{
    /// <summary>
    /// Whether the site requires the enclosure, so that nothing an activity specifies may run outside it. Default
    /// false.
    /// </summary>
    public bool IsRequired { get; init; }
}
