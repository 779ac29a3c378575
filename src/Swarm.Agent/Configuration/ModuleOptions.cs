namespace Swarm.Agent.Configuration;

/// <summary>How the agent loads environment modules.</summary>
public sealed record ModuleOptions
{
    /// <summary>
    /// The folder of Lmod or Environment Modules that contains <c>init/bash</c>. Default: the agent's variable
    /// <c>MODULESHOME</c>, or else the one that <c>/etc/profile</c> sets up. A folder without that file turns modules
    /// off.
    /// </summary>
    public string? Home { get; init; }

    /// <summary>Folders of module files that are searched before those of <c>MODULEPATH</c>. Default: none.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];
}
