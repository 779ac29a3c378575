using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>The members of the campaign's assemblies, each of which is read once.</summary>
internal sealed class CodeGraph(IReadOnlyCollection<Assembly> own)
{
    private readonly Dictionary<(Module, int), CodeNode> _nodes = [];

    internal IReadOnlyCollection<Assembly> Own => own;

    /// <summary>Their types, without the loader that <c>campaign.targets</c> adds to a program.</summary>
    internal Type[] Types => field ??= [.. own.SelectMany(TypesOf).Where(type => type.Namespace != "Swarm.Loading")];

    /// <summary>The methods that run when an assembly is loaded.</summary>
    internal MethodInfo[] Initializers => field ??=
    [
        .. Types.SelectMany(type => type.GetMethods(Closures.OwnMembers))
            .Where(method => method.IsStatic && method.IsDefined(typeof(ModuleInitializerAttribute)))
            .OrderBy(method => method.MetadataToken),
    ];

    internal CodeNode NodeOf(MemberInfo member) => _nodes.GetValueOrDefault((member.Module, member.MetadataToken))
        ?? (_nodes[(member.Module, member.MetadataToken)] = new(CodeNode.DefinitionOf(member), own));

    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException some)
        {
            // The others need an optional assembly, so no function can use them.
            return some.Types.OfType<Type>();
        }
    }
}
