using System.Text.RegularExpressions;

namespace Swarm.Agent.Execution.Environments;

/// <summary>A <c>docker://</c> reference with Docker's defaults filled in, so that no search list applies.</summary>
/// <param name="Host">The registry, with its port if it has one.</param>
/// <param name="Path">The repository at that registry.</param>
/// <param name="Tag">The tag; empty if there is only a digest.</param>
/// <param name="Digest">The digest of its manifest; null if the tag has to be resolved.</param>
internal sealed partial record ImageName(string Host, string Path, string Tag, Digest? Digest)
{
    private const string DefaultHost = "docker.io";

    /// <summary>The host and the path.</summary>
    internal string Repository => $"{Host}/{Path}";

    /// <summary>The reference as skopeo takes it, which is with a tag or a digest but not both.</summary>
    internal string Source =>
        $"{EnvironmentOptions.RegistryScheme}{Repository}{(Digest is { } digest ? $"@sha256:{digest}" : $":{Tag}")}";

    /// <summary>Parses a reference; null if it is invalid. Pegasus writes a third '/' for the default host.</summary>
    internal static ImageName? Parse(string text)
    {
        GroupCollection parts = Reference().Match(text).Groups;
        if (!parts[0].Success)
        {
            return null;
        }

        string host = parts["host"].Success ? parts["host"].Value.ToLowerInvariant() : DefaultHost;
        string path = parts["path"].Value;
        Digest? digest = Model.Digest.TryParse(parts["digest"].Value, out Digest parsed) ? parsed : null;
        return new ImageName(
            host,
            host == DefaultHost && !path.Contains('/', StringComparison.Ordinal) ? $"library/{path}" : path,
            parts["tag"].Success || digest is not null ? parts["tag"].Value : "latest",
            digest);
    }

    /// <summary>Whether a host, or a host with whole segments of a path, covers it.</summary>
    internal bool IsBelow(string prefix) =>
        $"{Repository}/".StartsWith($"{prefix.TrimEnd('/')}/", StringComparison.OrdinalIgnoreCase);

    /// <inheritdoc/>
    public override string ToString() => $"{EnvironmentOptions.RegistryScheme}{Repository}"
        + (Tag.Length > 0 ? $":{Tag}" : "") + (Digest is { } digest ? $"@sha256:{digest}" : "");

    [GeneratedRegex(
        @"^docker:///?(?:(?<host>(?:localhost|[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)+)(?::[0-9]{1,5})?"
        + @"|[A-Za-z0-9-]+:[0-9]{1,5})/)?(?<path>[a-z0-9][a-z0-9._-]*(?:/[a-z0-9][a-z0-9._-]*)*)"
        + @"(?::(?<tag>[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(?:@sha256:(?<digest>[0-9a-f]{64}))?\z")]
    private static partial Regex Reference();
}
