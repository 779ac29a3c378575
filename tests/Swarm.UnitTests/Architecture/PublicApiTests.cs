using System.Reflection;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>
/// PublicApiAnalyzers fails the build when a member of PublicAPI.Shipped.txt is missing. These tests cover the ways
/// around that check.
/// </summary>
public sealed class PublicApiTests
{
    public static TheoryData<string> Libraries =>
    [
        "src/Swarm.Sdk", "src/Swarm.Model", "src/Swarm.Protocol", "src/Swarm.Plugins",
        "compat/Swarm.Nats", "compat/Swarm.Grpc",
    ];

    [Theory]
    [MemberData(nameof(Libraries))]
    public void No_shipped_member_is_declared_removed(string library)
    {
        Assert.True(Listing(library, "Shipped").Length > 100, $"{library} has lost its list of shipped members");
        Assert.DoesNotContain(
            Listing(library, "Shipped").Concat(Listing(library, "Unshipped")),
            line => line.StartsWith("*REMOVED*", StringComparison.Ordinal));
    }

    // An existing implementation, such as a plugin, would no longer load.
    [Theory]
    [MemberData(nameof(Libraries))]
    public void A_shipped_type_gains_no_abstract_member(string library)
    {
        string[] shipped = Listing(library, "Shipped");
        string[] added = Listing(library, "Unshipped");

        IEnumerable<string> abstractMembers =
            from type in Assembly.Load(Path.GetFileName(library)).GetExportedTypes()
            let name = type.FullName!.Replace('+', '.')
            where shipped.Contains(name)
            from method in type.GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            where method.IsAbstract && method.DeclaringType == type
            select method.IsSpecialName ? $"{name}.{method.Name[4..]}.{method.Name[..3]} " : $"{name}.{method.Name}(";

        Assert.DoesNotContain(
            abstractMembers, member => added.Any(line => line.Contains(member, StringComparison.Ordinal)));
    }

    private static string[] Listing(string library, string kind) =>
        File.ReadAllLines(Path.Combine(SourceTree.Root, library, $"PublicAPI.{kind}.txt"));
}
