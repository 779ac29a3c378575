using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata.Ecma335;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;
using static Swarm.Sdk.Steering.Hazards.ValueFlow;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>The nodes of the locals, parameters and fields that a method uses.</summary>
/// <inheritdoc cref="MethodFlow" path="/param"/>
internal sealed class MethodVariables(ValueFlow flow, Token owner, MethodBase body)
{
    // An async method compares it to find the await at which it goes on. That is no decision of the program.
    private static readonly object s_state = new();

    private readonly HashSet<int> _named = SourceLines.ReaderOf(body.Module.Assembly) is not { } symbols ? [] :
    [
        .. from scope in symbols.GetLocalScopes(MetadataTokens.MethodDefinitionHandle(body.MetadataToken))
           from local in symbols.GetLocalScope(scope).GetLocalVariables().Select(symbols.GetLocalVariable)
           where !symbols.GetString(local.Name).Contains('<')
           select local.Index,
    ];

    private readonly Dictionary<object, Temporary> _temporaries = [];

    internal static bool IsTuple(Type type) => type.IsValueType && type.IsAssignableTo(typeof(ITuple));

    internal static object NodeOf(object value) => value switch
    {
        Temporary temporary => temporary.Node,
        FieldInfo item when IsTuple(item.DeclaringType!) => new Field((item.DeclaringType, item.Name)),
        FieldInfo local when local.DeclaringType!.IsAssignableTo(typeof(IAsyncStateMachine)) => new Token(local),
        FieldInfo field => new Field(new Token(field)),
        _ => value,
    };

    /// <summary>The variable that an instruction reads or writes; null if it is not followed by its name.</summary>
    internal object? Of(OpCode code, object operand) => operand switch
    {
        FieldInfo { Name: "<>1__state" } => s_state,
        FieldInfo { Name: "<>2__current" } => new Result(owner),
        FieldInfo { Name: ['<', '>', not '3', ..] } field => TemporaryOf(field),
        FieldInfo field when flow.IsOwn(field) || IsTuple(field.DeclaringType!) => NodeOf(field),
        byte[] bytes when code.Name![2..] is ['l', 'o', 'c', ..] && IndexOf(code, bytes) is var index =>
            _named.Contains(index) ? (new Token(body), index) : TemporaryOf(index),
        byte[] bytes when code.Name![2..] is ['a', 'r', 'g', ..] =>
            new Parameter(new(body), IndexOf(code, bytes)),
        _ => null,
    };

    /// <summary>The value for the stack.</summary>
    internal static object Read(object variable, bool isAddress)
    {
        if (variable is not Temporary temporary)
        {
            return variable == s_state ? new State() : variable;
        }

        temporary.WasRead = true;
        return isAddress ? temporary : temporary.Node;
    }

    /// <summary>The node that gets an assigned value.</summary>
    internal static object Write(object variable, object value)
    {
        if (variable is not Temporary temporary)
        {
            return variable;
        }

        if (temporary.WasRead)
        {
            temporary.Clear();
        }

        temporary.IsState |= value is State;
        temporary.Node = value as Lambda ?? temporary.Node;
        return temporary.IsState ? s_state : temporary.Node;
    }

    /// <summary>The fields that a value of a type carries with it. Those of a future come from the log.</summary>
    internal IEnumerable<object> FieldsWithin(Type type)
    {
        HashSet<Type> seen = [];
        return Within(type);

        IEnumerable<object> Within(Type? one) => one is null || !seen.Add(one)
            || one.IsAssignableTo(typeof(Delegate)) || ProgramCalls.IsStep(one) ? [] :
        [
            .. one.GenericTypeArguments.Append(one.GetElementType()).SelectMany(Within),
            .. from field in one.GetFields(Closures.OwnMembers)
               where !field.IsStatic && (IsTuple(one) || (flow.IsOwn(field) && !one.Name.Contains("DisplayClass")))
               from node in Within(field.FieldType).Append(NodeOf(field))
               select node,
        ];
    }

    private static int IndexOf(OpCode code, byte[] operand) =>
        operand is [] ? code.Name![^1] - '0' : operand[0] + (operand.ElementAtOrDefault(1) << 8);

    private Temporary TemporaryOf(object name) =>
        _temporaries.TryGetValue(name, out Temporary? known) ? known : _temporaries[name] = new();

    /// <summary>A variable of the compiler, which reuses it for unrelated values.</summary>
    internal sealed class Temporary
    {
        internal object Node { get; set; } = new();

        internal bool WasRead { get; set; }

        internal bool IsState { get; set; }

        internal void Clear() => (Node, WasRead) = (new(), false);
    }

    private sealed class State;
}
