using Xunit;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>Extracts examples from the documentation, so that they are tested as written.</summary>
internal static class DocExample
{
    /// <summary>The program whose first comment begins with a name.</summary>
    internal static string Of(string name) => Of("docs/reference/plugin-protocol.md", "bash", $"#!/bin/bash\n# {name}");

    /// <summary>Returns the code block of a page that has this language and starts with this text.</summary>
    internal static string Of(string path, string language, string prefix)
    {
        string folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Swarm.sln")))
        {
            folder = Path.GetDirectoryName(folder)!;
        }

        string page = File.ReadAllText(Path.Combine(folder, path));
        string fence = $"```{language}\n";
        int begin = page.IndexOf($"{fence}{prefix}", StringComparison.Ordinal);
        Assert.True(begin >= 0, $"{path} has no example that begins with '{prefix}'");
        begin += fence.Length;
        return page[begin..page.IndexOf("```", begin, StringComparison.Ordinal)];
    }
}
