namespace Swarm.Plugins.Python;

/// <summary>Asks a Python for one of its packages, without importing it.</summary>
internal static class PythonPackage
{
    // Every agent's start runs this. Importing importlib.metadata takes several times as long as starting Python, so it
    // is left for the layouts that have no version in a folder's name, such as an editable installation.
    private const string VersionQuery = """
        import importlib.util, os, sys
        name = sys.argv[1]
        spec = importlib.util.find_spec(name)
        if sys.version_info < (3, 8) or spec is None:
            sys.exit(1)
        site = os.path.dirname(os.path.dirname(spec.origin or ""))
        found = [
            os.path.splitext(entry)[0].split("-")[1] for entry in (os.listdir(site) if os.path.isdir(site) else [])
            if entry.startswith(name + "-") and entry.endswith((".dist-info", ".egg-info"))
        ]
        print(found[0] if len(found) == 1 else importlib.import_module("importlib.metadata").version(name))
        """;

    /// <summary>The installed version; null without the package, or without Python 3.8 or later.</summary>
    internal static ValueTask<string?> VersionAsync(
        PluginSite? site, string python, string package, CancellationToken cancellationToken) =>
        ToolProbe.RunAsync(site, python, ["-c", VersionQuery, package], cancellationToken);
}
