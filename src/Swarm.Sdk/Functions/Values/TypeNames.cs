using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Names the types of values, and finds them again. An agent writes results, so a name gives only a type of the
/// campaign, of its packages, or one of .NET that has a <see cref="Shape"/>.
/// </summary>
internal static partial class TypeNames
{
    private const int MaxNameLength = 4096;

    private static readonly ConcurrentDictionary<Assembly, bool> s_isFramework = [];
    private static readonly ConcurrentDictionary<Assembly, Type[]> s_types = [];
    private static readonly ConcurrentDictionary<Assembly, bool> s_sent = [];
    private static readonly ConcurrentDictionary<Type, string> s_names = [];
    private static readonly ConcurrentDictionary<(string, Type), Shape> s_found = [];

    /// <summary>The campaign's assemblies in a function host; null in the campaign's program.</summary>
    internal static AssemblyLoadContext? Hosted { get; set; }

    /// <summary>The assemblies that this program's calls name.</summary>
    internal static IEnumerable<Assembly> Sent => s_sent.Keys;

    /// <summary>Notes an assembly that a call names. Results may have its types, and those that it refers to.</summary>
    internal static void Trust(Assembly assembly) => s_sent.TryAdd(assembly, true);

    internal static bool IsFramework(Type type) => type.HasElementType || type.Assembly == typeof(object).Assembly
        || s_isFramework.GetOrAdd(type.Assembly, static one => !IsSwarm(one) && CodeBundle.IsInstalled(one));

    /// <summary>The types of an assembly, without those that need an assembly that is missing.</summary>
    internal static Type[] TypesIn(Assembly assembly) => s_types.GetOrAdd(assembly, static one =>
    {
        try
        {
            return one.GetTypes();
        }
        catch (ReflectionTypeLoadException some)
        {
            return [.. some.Types.OfType<Type>()];
        }
    });

    /// <summary>The name of a type with its assembly, but without versions.</summary>
    internal static string Of(Type type) =>
        s_names.GetOrAdd(type, static one => AssemblyDetails().Replace(one.AssemblyQualifiedName!, ""));

    /// <summary>The shorter name within a value.</summary>
    internal static string InValue(Type type) =>
        Of(type).Replace(", System.Private.CoreLib", "", StringComparison.Ordinal);

    /// <summary>The shape of a type that a value names. Without an assembly, it is that of the declared type.</summary>
    /// <exception cref="InvalidDataException">A value of the declared type cannot have it.</exception>
    internal static Shape Find(string name, Type declared) => s_found.GetOrAdd((name, declared), static key =>
    {
        (string name, Type declared) = key;
        Type? type = name.Length > MaxNameLength ? null : Type.GetType(
            name,
            assembly => FindAssembly(assembly.Name!, declared.Assembly),
            (assembly, part, _) => (assembly ?? declared.Assembly).GetType(part)
                ?? (assembly is null ? typeof(object).Assembly.GetType(part) : null));
        return type is not null && type.IsAssignableTo(declared) && MayArrive(type)
            ? Shape.Of(type)
            : throw new InvalidDataException(
                $"a value names the type '{Printable.Of(name, 200)}', which is no {declared.Name} of this campaign");
    });

    /// <summary>The exception of .NET, the campaign or its packages that has a full name; null for none.</summary>
    /// <remarks>A finalizer would run on fields that no constructor has set.</remarks>
    internal static Type? FindException(string name) => Known(typeof(object).Assembly).Where(one => !IsSwarm(one))
        .Select(one => one.GetType(name)).FirstOrDefault(type => type is { IsAbstract: false, IsGenericType: false }
            && type.IsAssignableTo(typeof(Exception))
            && type.GetMethod("Finalize", BindingFlags.Instance | BindingFlags.NonPublic, [])!.DeclaringType
                == typeof(object));

    private static bool IsSwarm(Assembly assembly) =>
        assembly == typeof(Campaign).Assembly || assembly == typeof(Digest).Assembly;

    // The code of a generic type may create objects of its arguments.
    private static bool MayArrive(Type type) => Shape.Of(type).Kind != ShapeKind.Refused
        && Array.TrueForAll(type.HasElementType ? [type.GetElementType()!] : type.GenericTypeArguments, MayArrive);

    private static IEnumerable<Assembly> Known(Assembly first)
    {
        // The list grows while it is read.
        List<Assembly> known = [first, typeof(Campaign).Assembly, typeof(Digest).Assembly, .. Sent];
        for (int i = 0; i < known.Count; i++)
        {
            Assembly one = known[i];
            yield return one;
            known.AddRange([.. (CodeBundle.IsInstalled(one) ? [] : one.GetReferencedAssemblies())
                .Select(other => Load(AssemblyLoadContext.GetLoadContext(one)!, other))
                .OfType<Assembly>().Except(known)]);
        }
    }

    private static Assembly? FindAssembly(string name, Assembly declared)
    {
        if (Hosted is not null)
        {
            return Load(Hosted, new() { Name = name }) is { } hosted && (CodeBundle.IsInstalled(hosted)
                || AssemblyLoadContext.GetLoadContext(hosted) != AssemblyLoadContext.Default) ? hosted : null;
        }

        if (Known(declared).FirstOrDefault(one => one.GetName().Name == name) is { } found)
        {
            return found;
        }

        return name.StartsWith("System.", StringComparison.Ordinal)
            && Load(AssemblyLoadContext.Default, new() { Name = name }) is { } own && CodeBundle.IsInstalled(own)
            ? own : null;
    }

    /// <summary>An assembly; null if it is missing.</summary>
    internal static Assembly? Load(AssemblyLoadContext context, AssemblyName name)
    {
        try
        {
            return name.Name!.Contains('/') ? null : context.LoadFromAssemblyName(name);
        }
        catch (IOException)
        {
            return null;
        }
    }

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]*")]
    private static partial Regex AssemblyDetails();
}
