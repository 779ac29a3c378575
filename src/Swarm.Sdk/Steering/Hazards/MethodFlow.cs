using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Swarm.Sdk.Functions.Code;
using static Swarm.Sdk.Steering.Hazards.ValueFlow;

namespace Swarm.Sdk.Steering.Hazards;

/// <summary>Adds a method to a <see cref="ValueFlow"/>, by running its code on nodes in place of values.</summary>
/// <param name="flow">The graph.</param>
/// <param name="owner">The token of the method as it was written.</param>
/// <param name="body">One of its <see cref="BodiesOf"/>.</param>
internal sealed class MethodFlow(ValueFlow flow, Token owner, MethodBase body)
{
    private readonly ControlFlow _ways = new(body);
    private readonly MethodVariables _variables = new(flow, owner, body);
    private readonly List<ProgramStatement> _statements = ProgramStatement.AllOf(body);
    private readonly Dictionary<int, List<object>> _stacksAt = [];
    private readonly List<(int Offset, object Node)> _effects = [];
    private readonly List<(int Offset, object Node)> _conditions = [];
    private List<object> _stack = [];
    private int _offset;

    internal void Read()
    {
        foreach (ControlFlow.Instruction one in _ways.Instructions)
        {
            if (_stacksAt.ContainsKey(one.Offset))
            {
                _stack = CarryTo(one.Offset);
            }

            _offset = one.Offset;
            Run(one.Code, one.Operand);
            Array.ForEach(one.Jumps, target => CarryTo(target));
            _stack = one.GoesOn ? _stack : [];
        }
    }

    // The names of StackBehaviour list the operands, as in Popref_popi.
    private static int CountOf(StackBehaviour operands) =>
        operands is StackBehaviour.Pop0 or StackBehaviour.Push0 ? 0 : $"{operands}".Count('_') + 1;

    // A method that returns nothing new is called for what it does to its object, as Add is.
    private static bool ChangesItsObject(MethodBase call) => !call.IsStatic && call.DeclaringType != typeof(string)
        && call.DeclaringType != typeof(Campaign) && (call is not MethodInfo { ReturnType: var result }
            || result == typeof(void) || result == typeof(bool) || result == typeof(System.Text.StringBuilder));

    private void Run(OpCode code, object operand)
    {
        if (operand is MethodBase called && code.FlowControl == FlowControl.Call)
        {
            Call(called, isNew: code == OpCodes.Newobj);
            return;
        }

        object[] operands = Pop(code == OpCodes.Ret ? _stack.Count : CountOf(code.StackBehaviourPop));
        string name = code.Name!;
        if (operand is FieldInfo { IsStatic: true, DeclaringType.TypeInitializer: { } setUp } && flow.IsOwn(setUp))
        {
            flow.Include(setUp);
        }

        if (operand is MethodBase function && (flow.IsOwn(function) || Hazard.In(function) is not null))
        {
            _stack.Add(LambdaOf(function));
        }
        else if (_variables.Of(code, operand) is { } variable)
        {
            if (name[0] == 's')
            {
                Assign(MethodVariables.Write(variable, operands[^1]), operands[^1]);
            }
            else
            {
                _stack.Add(variable is Field && !flow.IsOwn((FieldInfo)operand) ? Join([variable, .. operands])
                    : MethodVariables.Read(variable, isAddress: name.TrimEnd('s', '.').EndsWith('a')));
            }
        }
        else if (code == OpCodes.Dup)
        {
            _stack.AddRange(operands[0], operands[0]);
        }
        else if (code == OpCodes.Ret && operands is [var result] && new Token(body) == owner)
        {
            Assign(new Result(owner), result);
        }
        else if (code.FlowControl == FlowControl.Cond_Branch)
        {
            _conditions.Add((_offset, Join(operands)));
            flow.Add(_conditions[^1].Node, EffectsOf(_offset));
        }
        else if (name.StartsWith("st", StringComparison.Ordinal) && operands is [var whole, .., var part])
        {
            Change(MethodVariables.NodeOf(whole), part);
        }
        else if (code == OpCodes.Initobj)
        {
            (operands[0] as MethodVariables.Temporary)?.Node = new NullValue();
        }
        else if (code == OpCodes.Ldnull)
        {
            _stack.Add(new NullValue());
        }
        else if (CountOf(code.StackBehaviourPush) == 1)
        {
            _stack.Add(Join(operands));
        }
    }

    private void Call(MethodBase call, bool isNew)
    {
        ParameterInfo[] parameters = call.GetParameters();
        object[] given = Pop(parameters.Length + (call.IsStatic || isNew ? 0 : 1));
        if (call.IsConstructor && !isNew)
        {
            (given[0] as MethodVariables.Temporary)?.Clear();
        }

        object result = new();
        object[] values = [.. isNew ? [result] : Array.Empty<object>(), .. given.Select(MethodVariables.NodeOf)];
        if (call.DeclaringType!.IsAssignableTo(typeof(Delegate)) && isNew)
        {
            result = values[^1] is Lambda lambda ? AsDelegate(lambda, call.DeclaringType) : Join(values);
        }
        else if (ProgramCalls.IsDecision(call))
        {
            Decide(Join([.. values, .. parameters.SelectMany(one => _variables.FieldsWithin(one.ParameterType))]));
        }
        else if (flow.IsOwn(call) && !call.IsAbstract)
        {
            Enter(call, values, result);
        }
        else if (call.Name == "SetResult" && call.DeclaringType.Namespace == typeof(IAsyncStateMachine).Namespace)
        {
            Assign(new Result(owner), Join(values[1..]));
        }
        else if (isNew && MethodVariables.IsTuple(call.DeclaringType))
        {
            foreach ((FieldInfo item, object value) in call.DeclaringType.GetFields().Zip(values[1..]))
            {
                Assign(MethodVariables.NodeOf(item), value);
            }
        }
        else if (!(call.Name == "get_IsCompleted" && call.DeclaringType.IsAssignableTo(typeof(INotifyCompletion))))
        {
            CallLibrary(call, values, result);
        }

        if (isNew && flow.IsOwn(call))
        {
            flow.AddCallee(result, called =>
                Overrides.Find(call.DeclaringType, called) is { } found && flow.IsOwn(found) ? found : null);
        }
        else if (call.IsVirtual && (flow.IsOwn(call) || call.DeclaringType.IsInterface) && !call.IsStatic)
        {
            CallLater(values[0], call, found => Enter(found, values, result));
        }

        if (isNew || (call is MethodInfo method && method.ReturnType != typeof(void)))
        {
            _stack.Add(result);
        }
    }

    private void Enter(MethodBase method, object[] values, object result)
    {
        flow.Include(method);
        flow.Add(new Result(new Token(method)), result);
        Assign(Parameter.CallOf(new Token(method)), Parameter.CallOf(owner));
        foreach ((int i, object value) in values.Index())
        {
            Parameter parameter = new(new Token(method), i);
            flow.Add(value, parameter);
            flow.Add(value, new[] { result }.Where(_ => flow.Reaches(parameter, new Result(parameter.Method))));
            flow.Add(new Changed(parameter), value);
            flow.Add(value, values.Where((_, j) => flow.Reaches(parameter, new Changed(parameter with { Index = j }))));
            if (value is NullValue)
            {
                flow.Add(Null, parameter);
            }
        }

        foreach (ParameterInfo optional in method.GetParameters().Where(one => one.ParameterType == typeof(Random)))
        {
            flow.Add(Optional, new Parameter(new Token(method), optional.Position + (method.IsStatic ? 0 : 1)));
        }
    }

    // Its result may depend on all that it is given.
    private void CallLibrary(MethodBase call, object[] values, object result)
    {
        object inputs = Join(values.Where(value => value is not Lambda));
        if (Hazard.In(call) is { } hazard && _statements.FindLast(one => one.Start <= _offset) is { } statement)
        {
            AddSource(hazard with { Place = statement.Place }, call, values, inputs);
        }

        if (call.Name is "get_HasValue")
        {
            flow.Add(Optional, result);
        }

        // A channel has two ends, which are different objects.
        if (call.DeclaringType is { Namespace: "System.Threading.Channels", GenericTypeArguments: [var item] } end)
        {
            Field items = new((end.Namespace, item));
            flow.Add(items, result);
            Assign(items, inputs);
        }

        Type[] types = [.. call.IsStatic ? [] : new[] { call.DeclaringType! },
            .. call.GetParameters().Select(one => one.ParameterType)];
        foreach ((Type type, object value) in types.Zip(values))
        {
            if (value is Lambda lambda)
            {
                Invoke(lambda.Method, inputs, result);
            }
            else if (type.IsAssignableTo(typeof(Delegate)) && type.GetMethod(nameof(Action.Invoke)) is { } invoke
                && (call.IsStatic || value != values[0] || call.Name == invoke.Name))
            {
                CallLater(value, invoke, method => Invoke(method, inputs, result));
            }
        }

        if (ProgramCalls.IsRace(call) && _statements.Exists(one => one.Calls.Exists(ProgramCalls.Steers)))
        {
            Decide(inputs);
        }

        if (call.DeclaringType != typeof(Campaign))
        {
            flow.Add(inputs, result);
        }

        int first = call.IsStatic ? 0 : 1;
        IEnumerable<int> changed = call.GetParameters().Where(one => one.IsOut || Hazard.Fills(call, one))
            .Select(one => one.Position + first);
        if (call is MethodInfo { ReturnType.Name: "Span`1" } && values is [var whole, ..])
        {
            flow.Add(result, whole);
        }

        foreach (int i in ChangesItsObject(call) ? changed.Append(0) : changed)
        {
            Change(values[i], inputs);
        }
    }

    private void AddSource(Hazard hazard, MethodBase call, object[] values, object inputs)
    {
        int offset = _offset;
        flow.Add(hazard, inputs);
        flow.Sources[hazard] = call.DeclaringType != typeof(Random) ? []
            : _conditions.Where(one => _ways.ControlledBy(one.Offset).Contains(offset)).Select(one => one.Node);

        // A timer's handler sets its variables at a moment that a replay does not repeat.
        flow.Add(
            hazard,
            from lambda in values.OfType<Lambda>()
            from one in BodiesOf(lambda.Method).SelectMany(MethodCode.MembersOf)
            where one.IsAssignment
            select MethodVariables.NodeOf(one.Member));
    }

    private void Change(object target, object value)
    {
        Assign(target, value);
        if (target is Parameter parameter)
        {
            Assign(new Changed(parameter), value);
        }
    }

    private void Invoke(MethodBase method, object inputs, object result)
    {
        object[] target = method.IsStatic ? [] : [new()];
        Action<MethodBase, object[], object> call = flow.IsOwn(method) ? Enter : CallLibrary;
        call(method, [.. target, .. method.GetParameters().Select(_ => inputs)], result);
    }

    // Which code it runs is known once the delegates and objects that get here are.
    private void CallLater(object callee, MethodBase called, Action<MethodBase> enter)
    {
        int offset = _offset;
        flow.Add(callee, new IndirectCall(called, method =>
        {
            _offset = offset;
            enter(method);
        }));
    }

    private Lambda AsDelegate(Lambda lambda, Type type)
    {
        flow.AddCallee(lambda, called => Overrides.IsAlike(type, called.DeclaringType!) ? lambda.Method : null);
        return lambda;
    }

    // A step gets the variables that its function has captured.
    private Lambda LambdaOf(MethodBase method)
    {
        Lambda lambda = new(method);
        IEnumerable<object> captured =
            from one in BodiesOf(method).SelectMany(MethodCode.MembersOf)
            where one.Member is FieldInfo { IsStatic: false } && one.Member.DeclaringType!.IsDefined(
                typeof(CompilerGeneratedAttribute))
            let field = (FieldInfo)one.Member
            from node in _variables.FieldsWithin(field.FieldType).Append(MethodVariables.NodeOf(field))
            select node;
        flow.Add(Join(captured), lambda);
        return lambda;
    }

    private void Decide(object value)
    {
        flow.Add(Parameter.CallOf(owner), Steps);
        Assign(Steps, value);
    }

    private void Assign(object target, object value)
    {
        flow.Add(MethodVariables.NodeOf(value), target);
        _effects.Add((_offset, target));
    }

    private IEnumerable<object> EffectsOf(int condition)
    {
        HashSet<int> controlled = [.. _ways.ControlledBy(condition)];
        foreach ((_, object node) in _effects.Where(effect => controlled.Contains(effect.Offset)))
        {
            yield return node;
        }
    }

    // Each arm of a conditional expression leaves its value on the stack.
    private List<object> CarryTo(int target)
    {
        _stacksAt.TryAdd(target, [.. _stack]);
        List<object> there = _stacksAt[target];
        for (int i = 0; i < Math.Min(there.Count, _stack.Count); i++)
        {
            if (there[i] != _stack[i])
            {
                there[i] = _stack[i] as Lambda ?? Join([there[i], _stack[i]]);
                _effects.Add((_offset, there[i]));
            }
        }

        return [.. there];
    }

    // A handler begins with its exception, which is not on this stack.
    private object[] Pop(int count)
    {
        int known = Math.Min(count, _stack.Count);
        object[] values = [.. Enumerable.Repeat(new object(), count - known), .. _stack[^known..]];
        _stack.RemoveRange(_stack.Count - known, known);
        return values;
    }

    private object Join(IEnumerable<object> values)
    {
        object joined = new();
        foreach (object value in values)
        {
            flow.Add(MethodVariables.NodeOf(value), joined);
        }

        return joined;
    }

    private sealed class NullValue;
}
