using System.Reflection;
using System.Reflection.Emit;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// A static field that a function does not assign. It is sent like a captured variable if the program has set it.
/// <see cref="StaticFields"/> checks the others at dispatch.
/// </summary>
internal sealed class StaticSetting
{
    private readonly bool _isAssigned;

    // Otherwise only the function's own code can change it, so a change has filled a cache.
    private readonly bool _isShared;

    private Tuple<int?, bool>? _verdict;

    private StaticSetting(FieldInfo field, CodeReach reach)
    {
        Field = field;
        _isAssigned = reach.IsAssignedElsewhere(field);
        _isShared = field.Name is ['<', ..] || reach.UsesElsewhere(field).Any()
            || reach.ReadByInitializerOf(field).Any(reach.IsAssignedElsewhere);
    }

    internal FieldInfo Field { get; }

    internal static IEnumerable<StaticSetting> AllOf(CodeReach reach) =>
        from one in reach.Statics
        where !one.DeclaringType!.ContainsGenericParameters && !reach.Assigns(one)
        select new StaticSetting(one, reach);

    /// <summary>The name of a field in messages and among the captured variables.</summary>
    internal static string NameOf(FieldInfo field) =>
        $"{field.DeclaringType!.Name}.{ValueContracts.SourceNameOf(field)}";

    /// <summary>Sets a field, even a read-only one, for which reflection would throw.</summary>
    /// <remarks>The JIT may take that for a constant, so a process must only ever get equal values.</remarks>
    internal static void Assign(FieldInfo field, object? value)
    {
        if (!field.IsInitOnly)
        {
            field.SetValue(null, value);
            return;
        }

        DynamicMethod setter = new(nameof(Assign), null, [typeof(object)], field.Module, skipVisibility: true);
        ILGenerator code = setter.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Unbox_Any, field.FieldType);
        code.Emit(OpCodes.Stsfld, field);
        code.Emit(OpCodes.Ret);
        setter.CreateDelegate<Action<object?>>()(value);
    }

    /// <summary>Whether a host would not have the value that it has now.</summary>
    internal bool MustBeSent()
    {
        try
        {
            // The digest does not tell two objects of a library apart, so an assigned field is always sent.
            object? value = Field.GetValue(null);
            if (_isAssigned || Field.DeclaringType!.IsGenericType)
            {
                return _isAssigned;
            }

            // A fast hash spares the digest.
            int? hash = _isShared ? ValueHash.OrNull(value, Field.FieldType) : null;
            return (_verdict is { } known && known.Item1 == hash ? known : _verdict = new(hash, Differs())).Item2;
        }
        catch (Exception elsewhere) when (elsewhere is TargetInvocationException or TypeInitializationException)
        {
            // Its initializer works only where the functions run.
            return false;
        }
    }

    private bool Differs()
    {
        string here = StateDigest.Of(Field);
        string fresh = FreshCopies.DigestOf(Field, 1, here);
        return here != fresh && (_isShared || FreshCopies.DigestOf(Field, 2, here) != fresh);
    }
}
