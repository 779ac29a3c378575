using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Finds the static fields that would differ in a function, whose process has not run the campaign's program.
/// </summary>
internal static class StaticFields
{
    private const string Remedy = "make it a constant, or a local variable that functions capture";

    internal static IEnumerable<CampaignProblem> ProblemsIn(Assembly assembly)
    {
        Lazy<Assembly> fresh = new(() => LoadAgain(assembly));
        return
            from type in assembly.GetTypes()
            where !type.IsDefined(typeof(CompilerGeneratedAttribute))
            from problem in ProblemsIn(type, fresh)
            select problem;
    }

    private static IEnumerable<CampaignProblem> ProblemsIn(Type type, Lazy<Assembly> fresh)
    {
        if (type.TypeInitializer is { } initializer && ReadsLaunch(initializer, []))
        {
            yield return new(
                null,
                $"a static field of '{type.Name}' reads the environment or the command line, which differ in functions",
                Remedy);
        }

        foreach (FieldInfo field in type.GetFields(Closures.OwnMembers).Where(
            field => field is { IsStatic: true, IsLiteral: false } && !field.IsDefined(typeof(ThreadStaticAttribute))))
        {
            string name = $"the static field '{type.Name}.{ValueContracts.SourceNameOf(field)}'";
            if (field.FieldType.IsAssignableTo(typeof(Random)))
            {
                yield return new(
                    null,
                    $"{name} would start again in each process of the functions, and could repeat its numbers",
                    "create it inside the function with a seed for each call, or use Random.Shared");
            }
            else if (!field.IsInitOnly)
            {
                yield return new(
                    null,
                    $"{name} can be assigned, but functions see only its initial value",
                    "make it const or readonly, or a local variable that functions capture");
            }
            else if (HasChanged(field, fresh))
            {
                yield return new(
                    null, $"{name} has changed or starts differently each time, so functions see other values", Remedy);
            }
        }
    }

    // A lambda, such as that of a Lazy, is meant to run where it is used.
    private static bool ReadsLaunch(MethodBase method, HashSet<int> seen) => seen.Add(method.MetadataToken)
        && MethodCode.MembersOf(method).Select(one => one.Member).OfType<MethodBase>().Any(called =>
            called.DeclaringType == typeof(Environment)
                ? called.Name is nameof(Environment.GetEnvironmentVariable) or nameof(Environment.GetCommandLineArgs)
                : called.Module == method.Module && called.Name is not ['<', ..] && ReadsLaunch(called, seen));

    // A read-only field may hold an object that the program has filled, or the time.
    private static bool HasChanged(FieldInfo field, Lazy<Assembly> fresh)
    {
        try
        {
            if (field.DeclaringType!.ContainsGenericParameters)
            {
                return false;
            }

            _ = ValueContracts.MayHaveAttachments(field.FieldType);
            return HashOf(field) != HashOf(fresh.Value.ManifestModule.ResolveField(field.MetadataToken)!);
        }
        catch (Exception unknown)
            when (unknown is UnsendableException or TargetInvocationException or TypeInitializationException)
        {
            // It is no data, such as a lock, or its initializer works only where the functions run.
            return false;
        }
    }

    private static Assembly LoadAgain(Assembly assembly) =>
        new AssemblyLoadContext("fresh").LoadFromStream(new MemoryStream(CodeBundle.ImageOf(assembly)));

    private static int HashOf(FieldInfo field) => ValueHash.Of(field.GetValue(null), field.FieldType);
}
