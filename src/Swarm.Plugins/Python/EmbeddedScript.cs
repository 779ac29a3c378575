namespace Swarm.Plugins.Python;

/// <summary>The Python files that are embedded in this assembly.</summary>
internal static class EmbeddedScript
{
    /// <summary>The text of one, by its file name.</summary>
    internal static string Read(string name)
    {
        using Stream stream = typeof(EmbeddedScript).Assembly.GetManifestResourceStream(name)!;
        using StreamReader reader = new(stream);
        return reader.ReadToEnd();
    }
}
