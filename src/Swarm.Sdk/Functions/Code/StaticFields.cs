using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text.Json;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Finds the static fields that would differ in a function, whose process has not run the campaign's program.
/// </summary>
internal static class StaticFields
{
    private const string Remedy = "make it a constant or leave it unchanged, and pass what varies as an argument or a "
        + "local variable";

    internal static IEnumerable<CampaignProblem> ProblemsIn(Assembly assembly)
    {
        Lazy<Assembly> fresh = new(() => LoadAgain(assembly));
        return
            from type in assembly.GetTypes()
            where !type.IsDefined(typeof(CompilerGeneratedAttribute))
            from field in type.GetFields(Closures.OwnMembers)
            where field is { IsStatic: true, IsLiteral: false } && !field.IsDefined(typeof(ThreadStaticAttribute))
            let what = !field.IsInitOnly ? "can be assigned" : HasChanged(field, fresh) ? "has changed" : null
            where what is not null
            select new CampaignProblem(
                null,
                $"the static field '{type.Name}.{ValueContracts.SourceNameOf(field)}' {what}, but functions see only "
                + "its initial value",
                field.IsInitOnly ? Remedy : "make it const or readonly, or a local variable that functions capture");
    }

    // A read-only field may hold an object that the program has filled.
    private static bool HasChanged(FieldInfo field, Lazy<Assembly> fresh)
    {
        try
        {
            if (field.FieldType.IsPrimitive || field.FieldType == typeof(string)
                || field.DeclaringType!.ContainsGenericParameters)
            {
                return false;
            }

            _ = ValueContracts.MayHaveAttachments(field.FieldType);
            return DigestOf(field) != DigestOf(fresh.Value.ManifestModule.ResolveField(field.MetadataToken)!);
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

    private static Digest DigestOf(FieldInfo field)
    {
        using MemoryStream json = new();
        using (Utf8JsonWriter writer = new(json))
        {
            new DigestSink().Write(writer, field.GetValue(null), field.FieldType);
        }

        return Digest.Of(json.ToArray());
    }

    private sealed class DigestSink : ValueSink
    {
        internal override string AddArray(Array array) =>
            $"{GeneratedFiles.DigestOf(append => NpyFile.Write(array, append))}";

        internal override string AddFile(object file) => $"{file}";
    }
}
