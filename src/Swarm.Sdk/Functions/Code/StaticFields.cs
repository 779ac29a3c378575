using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Ensures that a function sees the same static data as the campaign's program, which its process has not run.
/// </summary>
/// <param name="problems">Receives what dispatch can already refuse.</param>
internal sealed class StaticFields(List<CampaignProblem> problems)
{
    private const string Remedy =
        "pass its value as an argument or a captured variable; a cache belongs in a Lazy that only functions use";

    private readonly Dictionary<Assembly, Lazy<Assembly>> _fresh = [];
    private readonly Dictionary<FieldInfo, string?> _digests = [];

    /// <summary>Checks the fields of this process against the result of <see cref="Describe"/>.</summary>
    /// <exception cref="InvalidOperationException">One differs; <paramref name="cause"/> says why.</exception>
    internal static void Require(JsonElement described, Func<string, Type> typeOf, string cause)
    {
        foreach (JsonElement one in described.EnumerateArray())
        {
            FieldInfo field = typeOf(one[0].GetString()!).GetField(one[1].GetString()!, Closures.OwnMembers)!;
            RuntimeHelpers.RunClassConstructor(field.DeclaringType!.TypeHandle);
            if (!StateDigest.Matches(field, one[2].GetString()!))
            {
                throw new InvalidOperationException($"{NameOf(field)} {cause}: {Remedy}");
            }
        }
    }

    /// <summary>The type, name and digest of each field that a call uses.</summary>
    internal JsonArray Describe(CodeReach reach, Func<Type, string> nameOf) =>
    [
        .. from field in reach.Statics
           let digest = _digests.TryGetValue(field, out string? known) ? known : _digests[field] = DigestOf(field)
           where digest is not null
           select new JsonArray(nameOf(field.DeclaringType!), field.Name, digest),
    ];

    /// <summary>Refuses the assignable fields of one of the campaign's assemblies.</summary>
    internal void Add(Assembly assembly)
    {
        if (_fresh.TryAdd(assembly, new(() => LoadAgain(assembly))))
        {
            problems.AddRange(
                from field in assembly.GetTypes().Where(GeneratedNames.IsWritten)
                    .SelectMany(type => type.GetFields(Closures.OwnMembers))
                where field is { IsStatic: true, IsLiteral: false, IsInitOnly: false }
                    && !field.IsDefined(typeof(ThreadStaticAttribute))
                select new CampaignProblem(
                    null,
                    $"{NameOf(field)} can be assigned, but functions see only its initial value",
                    "make it const or readonly, or a local variable that functions capture"));
        }
    }

    private static string NameOf(FieldInfo field) =>
        $"the static field '{field.DeclaringType!.Name}.{ValueContracts.SourceNameOf(field)}'";

    private static Assembly LoadAgain(Assembly assembly) =>
        new AssemblyLoadContext("fresh").LoadFromStream(new MemoryStream(CodeBundle.ImageOf(assembly)));

    private string? DigestOf(FieldInfo field)
    {
        try
        {
            string digest = StateDigest.Of(field);
            Module fresh = _fresh[field.Module.Assembly].Value.ManifestModule;
            if (!field.DeclaringType!.IsGenericType
                && !StateDigest.Matches(fresh.ResolveField(field.MetadataToken)!, digest))
            {
                problems.Add(new(null, $"{NameOf(field)} has changed, or starts differently each time", Remedy));
            }

            return digest;
        }
        catch (Exception elsewhere) when (elsewhere is TargetInvocationException or TypeInitializationException)
        {
            // Its initializer works only where the functions run, so the program has no value to compare.
            return null;
        }
    }
}
