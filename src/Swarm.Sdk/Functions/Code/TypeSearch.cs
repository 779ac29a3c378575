using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds out whether a package can get types that nobody gives to it, from an assembly or by name.</summary>
internal static class TypeSearch
{
    internal static bool IsIn(Assembly package)
    {
        using PEReader file = new(File.OpenRead(package.Location));
        MetadataReader metadata = file.GetMetadataReader();
        return metadata.MemberReferences.Select(metadata.GetMemberReference).Any(member =>
            member.Parent.Kind == HandleKind.TypeReference && Searches(
                metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name),
                metadata.GetString(member.Name)));
    }

    private static bool Searches(string type, string member) => (type, member)
        is ("Assembly" or "Module" or "AssemblyExtensions", "GetTypes" or "GetExportedTypes" or "get_DefinedTypes"
            or "get_ExportedTypes" or "FindTypes" or "CreateInstance")
        or ("Assembly" or "Module" or "Type", "GetType");
}
