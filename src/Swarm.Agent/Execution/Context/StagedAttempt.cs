using System.Text;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Context;

/// <summary>The result of staging: all that the programs of an attempt need in order to start.</summary>
internal sealed record StagedAttempt(
    StagedInputs Inputs, AttemptSecrets Secrets, ResolvedEnvironment Software, StagedDigests Digests)
{
    /// <summary>Where the programs run. For a reattached job, that is the workspace of an earlier attempt.</summary>
    internal Workspace Workspace => Inputs.Layout.Workspace;

    /// <summary>The result cache key; null if the outputs are not reusable.</summary>
    internal Digest? ReuseKey { get; init; }

    /// <summary>The archive of its registry image, once that is pulled; otherwise null.</summary>
    internal StagedInput? PulledImage { get; init; }

    /// <summary>Says whether it continues from a checkpoint or with finished jobs; empty if there were none.</summary>
    internal StatusNote StartNote { get; init; } = StatusNote.None;

    /// <summary>The same, reusable only by attempts whose keys were narrowed by the same text.</summary>
    internal StagedAttempt NarrowReuse(string condition) => ReuseKey is not { } key ? this
        : this with { ReuseKey = Digest.Of(Encoding.UTF8.GetBytes($"{key} {condition}")) };
}
