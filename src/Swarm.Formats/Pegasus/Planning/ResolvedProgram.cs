using Swarm.Formats.Pegasus.Definitions;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>A transformation at the site where a job runs.</summary>
/// <param name="Path">The path that starts it.</param>
/// <param name="Inputs">Its stageable files and its image.</param>
/// <param name="Image">The input that is its image; null without a container.</param>
/// <param name="Placement">The agents that stand for the site.</param>
/// <param name="Annotations">Those of the transformation, its container and the site.</param>
internal sealed record ResolvedProgram(
    string Path, IReadOnlyList<ActivityInput> Inputs, DataRef? Image, Placement Placement, Annotations Annotations)
{
    /// <summary>The <c>docker://</c> reference of its image, if agents have to pull that.</summary>
    internal string? RegistryImage { get; init; }

    /// <summary>The name of the site.</summary>
    internal required string Site { get; init; }

    /// <summary>The variables of its container that replace those of the image, which agents do not do.</summary>
    internal IReadOnlyList<KeyValuePair<string, string>> ImageVariables { get; init; } = [];

    /// <summary>The mounts of its container, as <see cref="CommonOptions.Mounts"/> has them.</summary>
    internal IReadOnlyList<string> Mounts { get; init; } = [];

    internal bool HasContainer => Image is not null || RegistryImage is not null;

    /// <summary>The options that run an activity in its container.</summary>
    internal Dictionary<string, string> ContainerOptions()
    {
        Dictionary<string, string> options = Image is { } image
            ? new() { [CommonOptions.Container] = image.ToString() }
            : new() { [EnvironmentOptions.Image] = RegistryImage! };
        if (Mounts.Count > 0)
        {
            options[CommonOptions.Mounts] = string.Join('\n', Mounts.DistinctBy(mount => mount.Split(':')[1]));
        }

        return options;
    }
}
