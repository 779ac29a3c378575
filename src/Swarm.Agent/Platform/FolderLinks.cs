namespace Swarm.Agent.Platform;

/// <summary>The links in a working directory by which a script reaches its folders. They are never outputs.</summary>
internal static class FolderLinks
{
    internal static IReadOnlyList<string> Names { get; } = ["@agentdir", "@workingdir", "@outputdir"];

    internal static bool IsLink(string path) => path.EndsWith("dir", StringComparison.Ordinal)
        && Names.Contains(RefPath.BaseName(path)) && FileCalls.Stat(path, follow: false) is { IsLink: true };
}
