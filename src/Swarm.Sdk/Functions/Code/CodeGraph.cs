using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>The members of the campaign's assemblies, each of which is read once.</summary>
internal sealed class CodeGraph(IReadOnlyCollection<Assembly> own)
{
    private readonly Dictionary<(Module, int), CodeNode> _nodes = [];

    internal IReadOnlyCollection<Assembly> Own => own;

    /// <summary>Their types, without the loader that <c>reference.targets</c> adds to a program.</summary>
    internal Type[] Types => field ??= [.. own.SelectMany(TypesOf).Where(type => type.Namespace != "Swarm.Loading")];

    /// <summary>The methods that run when an assembly is loaded.</summary>
    internal MethodInfo[] Initializers => field ??=
    [
        .. Types.SelectMany(type => type.GetMethods(Closures.OwnMembers))
            .Where(method => method.IsStatic && method.IsDefined(typeof(ModuleInitializerAttribute)))
            .OrderBy(method => method.MetadataToken),
    ];

    /// <summary>All that the author's types can reach, apart from the class of the main program.</summary>
    internal CodeReach Declared => field ??= new(
        this,
        [
            .. Named.SelectMany(type => type.GetMethods(Closures.OwnMembers).OrderBy(one => one.MetadataToken))
                .Where(one => one.Name is not ['<', ..]),
        ],
        Named);

    private IEnumerable<Type> Named => Types.Where(type =>
        type != type.Assembly.EntryPoint?.DeclaringType && IsNamed(type));

    internal CodeNode NodeOf(MemberInfo member) => _nodes.GetValueOrDefault((member.Module, member.MetadataToken))
        ?? (_nodes[(member.Module, member.MetadataToken)] = new(CodeNode.DefinitionOf(member), own));

    private static bool IsNamed(Type? type) =>
        type is null || (GeneratedNames.IsWritten(type) && !type.IsDefined(typeof(CompilerGeneratedAttribute))
            && IsNamed(type.DeclaringType));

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
