using System.Reflection;
using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Ensures at dispatch that a function starts with the same static data as the campaign's program, which its process
/// has not run. The fields that are sent with it need no check.
/// </summary>
/// <param name="problems">Receives the fields that would differ.</param>
/// <param name="warnings">Receives those that differ only because the program has run the same code.</param>
internal sealed class StaticFields(List<CampaignProblem> problems, List<string> warnings)
{
    internal const string Remedy = "pass its value as an argument or a captured variable";

    internal const string OnlyForCaches = "That is right for a cache, but not for a counter, a sum or a Random";

    private readonly Dictionary<CodeReach, (FieldInfo Field, string? Digest)[]> _checked = [];
    private readonly Dictionary<FieldInfo, (string Here, string Fresh)?> _states = [];
    private readonly HashSet<FieldInfo> _reported = [];
    private readonly HashSet<CodeReach> _current = [];

    internal static string NameOf(FieldInfo field) =>
        $"the static field '{StaticSetting.NameOf(field)}'";

    /// <summary>The type, name and digest of each field that a call uses.</summary>
    internal JsonArray Describe(CodeReach reach, Func<Type, string> nameOf)
    {
        if (_current.Add(reach) && reach.Statics.Concat(reach.HiddenStatics).Any(
            field => _states.GetValueOrDefault(field) is var (here, _) && here != StateDigest.Of(field)))
        {
            _checked.Clear();
            _states.Clear();
        }

        if (!_checked.TryGetValue(reach, out (FieldInfo Field, string? Digest)[]? all))
        {
            _checked[reach] = all = Array.ConvertAll(reach.Statics, field => (field, Check(field, reach)));
            Array.ForEach([.. reach.HiddenStatics.Where(one => StateOf(one)?.Here != StateOf(one)?.Fresh)], Warn);
        }

        return
        [
            .. all.Where(one => one.Digest is not null)
                .Select(one => new JsonArray(nameOf(one.Field.DeclaringType!), one.Field.Name, one.Digest)),
        ];
    }

    /// <summary>Makes it look at the fields again, which the program may have changed.</summary>
    internal void Doubt() => _current.Clear();

    // The digest that the field has where the call starts; null if that is not known.
    private string? Check(FieldInfo field, CodeReach reach)
    {
        if (field.DeclaringType!.ContainsGenericParameters)
        {
            return field.IsInitOnly ? null : Refuse(field, "can be assigned, and its generic class cannot be checked");
        }

        // The digest does not tell two objects of a library apart.
        if (!reach.Assigns(field) && reach.IsAssignedElsewhere(field))
        {
            return Refuse(field, "can be assigned outside the function, which sees only its initial value");
        }

        if (StateOf(field) is not var (here, fresh) || here == fresh)
        {
            return StateOf(field)?.Here;
        }

        // The program can have changed any other field only by running the function's own code. A property shows it.
        if (field.Name is ['<', ..] || reach.UsesElsewhere(field).Any()
            || FreshCopies.DigestOf(field, 2, here) != fresh)
        {
            return Refuse(field, "has changed, or starts differently each time");
        }

        Warn(field);
        return fresh;
    }

    private void Warn(FieldInfo field) => warnings.AddRange(!_reported.Add(field) ? []
        : [$"your program has changed {NameOf(field)}, but functions start with its initial value. {OnlyForCaches}"]);

    private string? Refuse(FieldInfo field, string cause)
    {
        CampaignProblem problem = new(null, $"{NameOf(field)} {cause}", Remedy);
        problems.AddRange(problems.Contains(problem) ? [] : [problem]);
        return null;
    }

    private (string Here, string Fresh)? StateOf(FieldInfo field) =>
        _states.TryGetValue(field, out (string, string)? known) ? known : _states[field] = ReadState(field);

    private static (string, string)? ReadState(FieldInfo field)
    {
        try
        {
            string here = StateDigest.Of(field);
            return (here, field.DeclaringType!.IsGenericType ? here : FreshCopies.DigestOf(field, 1, here));
        }
        catch (Exception elsewhere) when (elsewhere is TargetInvocationException or TypeInitializationException)
        {
            // Its initializer works only where the functions run, so the program has no value to compare.
            return null;
        }
    }

    /// <summary>Refuses a field that is sent to one function and assigned by another, which it would not see.</summary>
    internal void RefuseHandOvers(IEnumerable<CodeReach> calls)
    {
        CodeReach[] all = [.. calls];
        foreach (FieldInfo field in all.SelectMany(one => one.Sent).Distinct()
            .Where(field => Array.Exists(all, one => one.Assigns(field))))
        {
            _ = Refuse(field, "is assigned by one function and read by another, which runs in its own process");
        }
    }
}
