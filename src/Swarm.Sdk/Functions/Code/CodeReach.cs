using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds the campaign's methods and fields that a function can reach, by following its calls.</summary>
internal static class CodeReach
{
    /// <summary>The read-only static fields among them.</summary>
    /// <param name="function">The function.</param>
    /// <param name="own">The campaign's assemblies. Any virtual method of theirs counts as called.</param>
    internal static IEnumerable<FieldInfo> StaticsOf(MethodInfo function, IReadOnlyCollection<Assembly> own) =>
        From(
            own.SelectMany(assembly => assembly.GetTypes()).Where(IsWritten)
                .SelectMany(type => type.GetMethods(Closures.OwnMembers)).Where(one => one.IsVirtual).Append(function),
            own)
        .OfType<FieldInfo>().Where(field => field is { IsStatic: true, IsInitOnly: true, DeclaringType: { } type }
            && IsWritten(type) && !type.ContainsGenericParameters);

    /// <summary>The members of the assemblies <paramref name="own"/> that some methods reach.</summary>
    internal static IEnumerable<MemberInfo> From(IEnumerable<MethodInfo> roots, IReadOnlyCollection<Assembly> own)
    {
        HashSet<(Module, int)> seen = [];
        Stack<MemberInfo> open = new(roots);
        while (open.TryPop(out MemberInfo? member))
        {
            if (member is Type || !own.Contains(member.Module.Assembly)
                || !seen.Add((member.Module, member.MetadataToken)))
            {
                continue;
            }

            yield return member;
            foreach (MemberInfo next in ReachedFrom(member))
            {
                open.Push(next);
            }
        }
    }

    /// <summary>Whether a type is the author's. The compiler names a file-local one like its own types.</summary>
    internal static bool IsWritten(Type type) =>
        type.Name is not ['<', ..] || type.Name.Contains(">F", StringComparison.Ordinal);

    // A static field may hold a lambda of its type's initializer.
    private static IEnumerable<MemberInfo> ReachedFrom(MemberInfo member) => member switch
    {
        MethodBase method => MethodCode.MembersOf(method).Select(one => one.Member).Concat(
            method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethods(Closures.OwnMembers) ?? []),
        FieldInfo { IsStatic: true, DeclaringType.TypeInitializer: { } initializer } =>
            ReachedFrom(initializer).OfType<MethodBase>(),
        _ => [],
    };
}
