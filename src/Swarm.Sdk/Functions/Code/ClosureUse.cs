using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Finds the captured variables that a lambda or local function uses, by reading its IL. The compiler puts those of all
/// lambdas of a scope into one object, which may also hold the campaign.
/// </summary>
internal sealed class ClosureUse
{
    private static readonly ConcurrentDictionary<MethodInfo, ClosureUse> s_known = [];

    private readonly HashSet<int> _methods = [];
    private readonly HashSet<int> _used = [];
    private readonly HashSet<int> _assigned = [];

    /// <summary>Whether it calls <see cref="StepFile.Out"/> or the like, which declare nothing there.</summary>
    internal bool CreatesStepFile { get; private set; }

    /// <summary>Whether it names the files of a <see cref="Trigger"/>, which are then no input either.</summary>
    internal bool NamesTrigger { get; private set; }

    internal static ClosureUse Of(MethodInfo function) => s_known.GetOrAdd(function, static method =>
    {
        ClosureUse use = new();
        use.Visit(method);
        return use;
    });

    internal bool Uses(FieldInfo variable) => _used.Contains(variable.MetadataToken);

    internal bool Assigns(FieldInfo variable) => _assigned.Contains(variable.MetadataToken);

    private void Visit(MethodBase method)
    {
        if (!_methods.Add(method.MetadataToken))
        {
            return;
        }

        // The body of an asynchronous function or an iterator is in its state machine.
        if (method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType is { } machine)
        {
            Array.ForEach(machine.GetMethods(Closures.OwnMembers), Visit);
        }

        foreach ((MemberInfo member, bool isAssignment) in MethodCode.MembersOf(method))
        {
            Note(member, method.Module, isAssignment);
        }
    }

    private void Note(MemberInfo member, Module module, bool isAssignment)
    {
        CreatesStepFile |= member.DeclaringType == typeof(StepFile)
            && member.Name is nameof(StepFile.Out) or nameof(StepFile.Result) or nameof(StepFile.Log);
        NamesTrigger |= member.DeclaringType == typeof(Trigger) && member.Name != $"get_{nameof(Trigger.Time)}";
        if (member is FieldInfo field && field.Module == module)
        {
            _used.Add(field.MetadataToken);
            _assigned.UnionWith(isAssignment ? [field.MetadataToken] : []);
        }
        else if (member is MethodInfo { Name: ['<', ..] } nested && nested.Module == module)
        {
            // Only lambdas and local functions have such names, and only they see captured variables.
            Visit(nested);
        }
    }
}
