using System.Collections.ObjectModel;

namespace Swarm.Agent.Execution.Environments;

/// <summary>The software that an agent has found for an activity.</summary>
/// <param name="Description">One line each for its modules, conda packages and image, for the provenance.</param>
/// <param name="Identity">What its result depends on, the same on every host; null without such software.</param>
internal sealed record ResolvedEnvironment(string Description, Digest? Identity)
{
    /// <summary>That of an activity that asks for none.</summary>
    internal static ResolvedEnvironment None { get; } = new("", null);

    /// <summary>The variables that its modules and conda environment set.</summary>
    internal IReadOnlyDictionary<string, string> Variables { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The folder of its conda environment; null for none.</summary>
    internal string? CondaFolder { get; init; }

    /// <summary>Its image in a registry; null for none.</summary>
    internal (ImageName Name, ImageManifest Manifest)? Image { get; init; }
}
