using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Copies of the campaign's assemblies whose program has not run, as in a function host.</summary>
internal static class FreshCopies
{
    private static readonly ConditionalWeakTable<Assembly, Module>[] s_copies = [[], []];

    /// <summary>The <see cref="StateDigest"/> of a static field in a copy.</summary>
    /// <param name="field">The field.</param>
    /// <param name="copy">1 or 2. They differ if the field starts differently each time.</param>
    /// <param name="here">Its digest in the program.</param>
    internal static string DigestOf(FieldInfo field, int copy, string here) => StateDigest.Like(
        s_copies[copy - 1].GetValue(field.Module.Assembly, Load).ResolveField(field.MetadataToken)!, here);

    private static Module Load(Assembly assembly)
    {
        AssemblyLoadContext context = new("fresh");
        context.Resolving += (_, name) => AssemblyLoadContext.GetLoadContext(assembly)!.LoadFromAssemblyName(name);
        return (assembly.Location is [_, ..] path ? context.LoadFromAssemblyPath(path)
            : context.LoadFromStream(new MemoryStream(CodeBundle.ImageOf(assembly)))).ManifestModule;
    }
}
