using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Watches the static fields that the calls of this process use. Each must start as in the campaign's program. A call
/// may change it, as it fills a cache, but then every call that uses it gets a warning.
/// </summary>
internal sealed class StaticWatch(Func<string, Type> typeOf)
{
    // The digest does not tell two objects of a library apart.
    private readonly Dictionary<FieldInfo, object?> _initial = [];
    private readonly HashSet<FieldInfo> _changed = [];

    /// <summary>Checks the fields of a call that no earlier one has used.</summary>
    /// <exception cref="InvalidOperationException">One differs from the program's.</exception>
    internal void Begin(JsonElement call)
    {
        foreach ((FieldInfo field, string digest) in FieldsOf(call).Where(one => !_initial.ContainsKey(one.Field)))
        {
            RuntimeHelpers.RunClassConstructor(field.DeclaringType!.TypeHandle);
            _initial[field] = StateDigest.Like(field, digest) == digest ? field.GetValue(null)
                : throw new InvalidOperationException($"{StaticFields.NameOf(field)} has another value here than in "
                    + $"the campaign's program: {StaticFields.Remedy}");
        }
    }

    /// <summary>The warning for a call that has ended; null for none.</summary>
    internal string? End(JsonElement call)
    {
        string[] names = [.. FieldsOf(call).Where(HasChanged).Select(one => StaticFields.NameOf(one.Field))];
        return names is [] ? null
            : $"a function has changed {string.Join(" and ", names.Take(3))}, which only the calls of one process see. "
                + $"{StaticFields.OnlyForCaches}. A cache in a Lazy gets no warning.";
    }

    private bool HasChanged((FieldInfo Field, string Digest) one) => _changed.Contains(one.Field)
        || ((!Equals(one.Field.GetValue(null), _initial[one.Field])
            || StateDigest.Like(one.Field, one.Digest) != one.Digest) && _changed.Add(one.Field));

    private IEnumerable<(FieldInfo Field, string Digest)> FieldsOf(JsonElement call) =>
        !call.TryGetProperty("statics", out JsonElement all) ? [] : all.EnumerateArray().Select(one => (
            typeOf(one[0].GetString()!).GetField(one[1].GetString()!, Closures.OwnMembers)!, one[2].GetString()!));
}
