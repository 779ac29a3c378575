using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swarm.Cli.Compilation;

/// <summary>Finds the features of a C# program that work only in a build by the .NET SDK.</summary>
internal static class SdkFeatures
{
    // What activates the source generators of .NET and ASP.NET Core.
    private static readonly HashSet<string> s_generators =
    [
        "GeneratedRegex", "JsonSerializable", "LibraryImport", "GeneratedComInterface", "GeneratedComClass",
        "JSImport", "JSExport", "LoggerMessage", "OptionsValidator", "ValidatableType", "AddValidation",
    ];

    // A program that ProgramHost runs has no folder, executable, resources or user secrets of its own.
    private static readonly HashSet<string> s_outputFolderMembers =
    [
        "AppContext.BaseDirectory", "AppDomain.BaseDirectory", "Assembly.Location", "Assembly.CodeBase",
        "Module.FullyQualifiedName", "Environment.ProcessPath", "Environment.CommandLine",
        "Environment.GetCommandLineArgs", "Process.MainModule", "ResourceManager.GetString",
        "UserSecretsConfigurationExtensions.AddUserSecrets", "Host.CreateApplicationBuilder",
        "Host.CreateDefaultBuilder", "WebApplication.CreateBuilder", "WebApplication.CreateSlimBuilder",
    ];

    /// <summary>The first name that activates a source generator; null if there is none.</summary>
    internal static string? FindGenerator(IEnumerable<SyntaxTree> trees) => trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes().OfType<IdentifierNameSyntax>())
        .Select(name => name.Identifier.ValueText.Replace("Attribute", "", StringComparison.Ordinal))
        .FirstOrDefault(s_generators.Contains);

    /// <summary>The first member by which an assembly locates its own files; null if there is none.</summary>
    internal static string? FindOutputFolderUse(byte[] image)
    {
        using PEReader file = new(new MemoryStream(image));
        MetadataReader metadata = file.GetMetadataReader();
        foreach (MemberReferenceHandle handle in metadata.MemberReferences)
        {
            MemberReference member = metadata.GetMemberReference(handle);
            if (member.Parent.Kind != HandleKind.TypeReference)
            {
                continue;
            }

            string type = metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name);
            string name = $"{type}.{metadata.GetString(member.Name)}".Replace(".get_", ".", StringComparison.Ordinal);
            if (s_outputFolderMembers.Contains(name))
            {
                return name;
            }
        }

        return null;
    }
}
