using System.Text.RegularExpressions;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Docs;

/// <summary>
/// Compares a generated file with the committed one, or rewrites it for <c>scripts/update-docs.sh</c>.
/// </summary>
internal static class GeneratedPage
{
    public static string Header(string title) =>
        $"# {title}\n\n<!-- Generated from the code by scripts/update-docs.sh. Do not edit. -->\n\n";

    public static string Escape(string text) =>
        Regex.Replace(text.Replace("<", "&lt;").Replace('\n', ' '), @"[|*\[\]\\]", @"\$0");

    public static void AssertCurrent(string path, string generated)
    {
        string file = Path.Combine(SourceTree.Root, path);
        if (Environment.GetEnvironmentVariable("SWARM_UPDATE_DOCS") == "1")
        {
            File.WriteAllText(file, generated);
        }

        Assert.True(File.ReadAllText(file) == generated, $"{path} is stale; run scripts/update-docs.sh");
    }
}
