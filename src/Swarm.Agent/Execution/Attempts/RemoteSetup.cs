using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>What staging has prepared for an attempt whose programs a worker starts.</summary>
/// <param name="Hidden">The paths that a sandbox hides.</param>
/// <param name="Inputs">The staged files.</param>
internal sealed record RemoteSetup(
    Workspace Workspace,
    IReadOnlyList<string> Hidden,
    IEnumerable<PlannedFile> Inputs,
    AttemptSecrets Secrets,
    StagedInput? PulledImage,
    string? CondaFolder);
