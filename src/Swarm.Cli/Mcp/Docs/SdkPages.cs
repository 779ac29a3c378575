using System.Reflection;
using System.Runtime.CompilerServices;
using Swarm.Model;

namespace Swarm.Cli.Mcp.Docs;

/// <summary>Writes the SDK reference from the assemblies that campaigns are compiled against.</summary>
internal static class SdkPages
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>The list of the public types, and a page for each.</summary>
    internal static IEnumerable<DocPage> Create()
    {
        Assembly[] assemblies = [typeof(Sdk.Campaign).Assembly, typeof(CampaignGraph).Assembly];
        XmlComments comments = new(assemblies);
        Type[] types =
        [
            .. assemblies.SelectMany(assembly => assembly.GetExportedTypes()
                .OrderBy(type => $"{type.Namespace} {type.FullName}", StringComparer.Ordinal)),
        ];
        return types.GroupBy(PageOf)
            .Select(page => new DocPage(page.Key, [.. page.SelectMany(type => LinesOf(type, comments))]))
            .Prepend(new DocPage(
                "sdk",
                [
                    "# SDK types", "", "reference/sdk.md has an overview.", "",
                    .. types.Select(type => $"- {PageOf(type)}: {comments.Of(type).FirstOrDefault()}"),
                ]));
    }

    private static string PageOf(Type type) => $"sdk/{Signatures.NameOf(type).Split('<')[0]}";

    private static IEnumerable<string> LinesOf(Type type, XmlComments comments) =>
    [
        $"# {type.Namespace}.{Signatures.NameOf(type)}", .. comments.Of(type), "",
        .. type.GetMembers(Declared).Where(IsWritten).OrderBy(member => member.Name, StringComparer.Ordinal)
            .SelectMany(member => comments.Of(member).Prepend($"## {Signatures.Of(member)}").Append("")),
    ];

    // Leaves out accessors, and what the compiler adds to records and enums.
    private static bool IsWritten(MemberInfo member) => member switch
    {
        _ when member.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) => false,

        // The compiler also gives this mark to the constructor of a type with required members.
        _ when member.IsDefined(typeof(ObsoleteAttribute), inherit: false) => false,
        MethodInfo method => !method.IsSpecialName || method.Name.StartsWith("op_", StringComparison.Ordinal),
        FieldInfo field => !field.IsSpecialName,
        _ => member is PropertyInfo or ConstructorInfo,
    };
}
