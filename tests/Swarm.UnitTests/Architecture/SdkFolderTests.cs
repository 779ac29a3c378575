using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>The folder <c>sdk</c> of an installation, whose assemblies other programs reference.</summary>
public sealed class SdkFolderTests
{
    [Fact]
    public void It_has_every_assembly_that_the_sdk_needs_and_a_console_program_lacks()
    {
        string targets = SourceTree.Repository.Find("packaging/Precompile.targets")!.Text;
        string pattern = Regex.Match(targets, "<StandalonePattern>([^<]+)<").Groups[1].Value;
        HashSet<string> needed = [];

        AddWithReferences("Swarm.Sdk", needed);

        Assert.Contains("Swarm.Model", needed);
        Assert.All(needed, name => Assert.Matches($"(?x){pattern}", $"{name}.dll"));
    }

    private static void AddWithReferences(string name, HashSet<string> needed)
    {
        if (!File.Exists(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), $"{name}.dll")) && needed.Add(name))
        {
            foreach (AssemblyName reference in Assembly.Load(name).GetReferencedAssemblies())
            {
                AddWithReferences(reference.Name!, needed);
            }
        }
    }
}
