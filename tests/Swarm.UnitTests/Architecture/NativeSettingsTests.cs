using System.IO.Enumeration;
using System.Xml.Linq;
using Swarm.Agent.Configuration;
using Swarm.Cli.Configuration;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>The native agent binds its settings by reflection, which its compiler cannot check.</summary>
public sealed class NativeSettingsTests
{
    private static readonly Type[] s_types = [.. Below(typeof(AgentOptions)).Distinct()];

    [Fact]
    public void Every_section_is_kept()
    {
        XElement[] kept =
            [.. XDocument.Load($"{SourceTree.Root}/src/Swarm.Native/Reflected.xml").Descendants("type")];

        Assert.All(
            s_types.Where(type => KnownKeys.ElementOf(type) is null && !KnownKeys.IsLeaf(type)),
            section => Assert.Contains(kept, entry =>
                entry.Parent!.Attribute("fullname")!.Value == section.Assembly.GetName().Name
                && FileSystemName.MatchesSimpleExpression(entry.Attribute("fullname")!.Value, section.FullName)));
    }

    [Fact]
    public void No_list_holds_a_value_type_whose_code_would_have_to_be_generated() =>
        Assert.DoesNotContain(s_types, type => KnownKeys.ElementOf(type) is { IsValueType: true });

    private static IEnumerable<Type> Below(Type type) =>
        KnownKeys.ElementOf(type) is { } element ? [type, .. Below(element)]
        : KnownKeys.IsLeaf(type) ? [type]
        : [type, .. type.GetProperties().Where(one => one.CanWrite).SelectMany(one => Below(one.PropertyType))];
}
