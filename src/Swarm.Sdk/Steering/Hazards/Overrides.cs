using System.Reflection;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>Finds the code behind a virtual call.</summary>
internal static class Overrides
{
    /// <summary>The method that a class runs in place of one of its base or its interfaces; null if none.</summary>
    internal static MethodBase? Find(Type type, MethodBase called)
    {
        IEnumerable<(MethodInfo Declared, MethodInfo Own)> all = called.DeclaringType!.IsInterface
            ? type.GetInterfaces().Where(one => IsAlike(one, called.DeclaringType)).Select(type.GetInterfaceMap)
                .SelectMany(map => map.InterfaceMethods.Zip(map.TargetMethods))
            : type.GetMethods(Closures.OwnMembers & ~BindingFlags.DeclaredOnly)
                .Select(one => (one.GetBaseDefinition(), one));
        return all.FirstOrDefault(one => one.Declared.HasSameMetadataDefinitionAs(called)).Own;
    }

    /// <summary>Whether two types may be the same once their type parameters are filled in.</summary>
    internal static bool IsAlike(Type one, Type other) => other.IsAssignableFrom(one)
        || ((one.ContainsGenericParameters || other.ContainsGenericParameters)
            && one.HasSameMetadataDefinitionAs(other));
}
