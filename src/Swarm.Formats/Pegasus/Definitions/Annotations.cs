using System.Collections.ObjectModel;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The profiles, hooks and metadata that workflows, jobs and catalog entries can have.</summary>
internal sealed record Annotations(
    Profiles Profiles, IReadOnlyList<Hook> Hooks, IReadOnlyDictionary<string, string> Metadata)
{
    internal static Annotations None { get; } = new(Profiles.None, [], ReadOnlyDictionary<string, string>.Empty);

    internal static Annotations Read(YamlSection owner) =>
        owner.Has("profiles") || owner.Has("hooks") || owner.Has("metadata")
            ? new(ProfileReader.Read(owner), HookReader.Read(owner), MetadataReader.Read(owner)) : None;

    /// <summary>Both together; where they differ, this one takes precedence.</summary>
    internal Annotations Over(Annotations lower) =>
        ReferenceEquals(lower, None) ? this
        : ReferenceEquals(this, None) ? lower
        : new(Profiles.Over(lower.Profiles), [.. lower.Hooks, .. Hooks], Maps.Merge(Metadata, lower.Metadata));
}
