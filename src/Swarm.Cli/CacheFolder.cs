namespace Swarm.Cli;

/// <summary>Finds <c>~/.cache/swarm</c>, which has only what makes commands faster.</summary>
internal static class CacheFolder
{
    /// <summary>The folder's path; null without a home.</summary>
    internal static string? Of(Func<string, string?> variable) => (variable("XDG_CACHE_HOME"), variable("HOME")) switch
    {
        (['/', ..] cache, _) => Path.Combine(cache, "swarm"),
        (_, { } home) when Directory.Exists(home) => Path.GetFullPath(Path.Combine(home, ".cache", "swarm")),
        _ => null,
    };
}
